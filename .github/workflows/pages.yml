# Builds the page, tests these files in Chromium, and deploys them to GitHub Pages. It waits for no other workflow.
# docs/hosting.md says how to turn it on.
name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions: {}

jobs:
  build:
    name: Build and test the page
    # A run by hand can choose any branch, but only main is deployed.
    if: github.ref == 'refs/heads/main'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          package-manager-cache: false
      # The preview of a link needs the full address of its picture. Only this step gets the token.
      - id: site
        name: Look up the address of the site (this fails until Pages is enabled)
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          url=$(gh api "repos/$GITHUB_REPOSITORY/pages" --jq .html_url)
          echo "url=$url" >>"$GITHUB_OUTPUT"
      # What is deployed is built from nothing but the sources and the locked packages: no cache here.
      - name: Build
        env:
          MINI_RAFT_PAGE_URL: ${{ steps.site.outputs.url }}
          MINI_RAFT_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
        run: |
          make build
          grep -q 'data-repository="https' dist/index.html
      - name: Test in Chromium
        env:
          MINI_RAFT_CHROMIUM: /usr/bin/google-chrome
        run: make e2e E2E="$(echo tests/e2e/{essentials,smoke,first-visit,loading-animation,answer-pages,offline,packed,host-addresses,one-file}.test.mjs)"
      - uses: actions/upload-pages-artifact@184611a949513b20f61dfa428290541c8711cfdf # v5.0.1
        with:
          path: dist

  deploy:
    name: Deploy
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    # One deployment at a time; one that has begun is not cut short.
    concurrency:
      group: pages
      cancel-in-progress: false
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      # A newer page may have been deployed during the build, or before somebody repeated this job.
      - id: newest
        name: Look up the newest commit of main
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha=$(gh api "repos/$GITHUB_REPOSITORY/git/ref/heads/main" --jq .object.sha)
          echo "sha=$sha" >>"$GITHUB_OUTPUT"
      - id: deployment
        if: steps.newest.outputs.sha == github.sha
        uses: actions/deploy-pages@368f82528645a54fb793d4d04e342629a3f51346 # v5.0.1
