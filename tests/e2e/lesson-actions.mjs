// Functions that use the card of a lesson. They depend on no text of a lesson.

import { readFile, readdir } from "node:fs/promises";

import { frame, paused, useTool } from "./page-actions.mjs";

const FOLDER = new URL("../../lessons/", import.meta.url);
const lessonFiles = (await readdir(FOLDER)).filter((name) => name.endsWith(".json") && !name.endsWith("_questions.json")).sort();
const lastLesson = JSON.parse(await readFile(new URL(lessonFiles.at(-1), FOLDER), "utf8"));

export const LESSON_COUNT = lessonFiles.length;

/** The link to the last step of the course, without its `#`. Each card and each task is a step, and so are the question and the idea. */
export const LAST_STEP = `lesson=${LESSON_COUNT - 1}.${lastLesson.cards.length + lastLesson.tasks.length + 2}`;

/** The parts of the card of a lesson: its words, its choices or goals, and its buttons. */
export const card = (page) => page.locator(".lesson");

/** The home of Learn, with all lessons. */
export const course = (page) => page.getByRole("region", { name: "Learn Raft" });

export async function press(page, name) {
  await card(page).getByRole("button", { name, exact: true }).click();
}

/** Waits until the card says this. */
export const says = (page, text) => card(page).getByText(text).first().waitFor();

/** Waits until the card shows this kind of page: "card", "question", "answer", "task" or "idea". */
export const pageIs = (page, kind) => page.locator(`.lesson[data-page="${kind}"]`).waitFor();

/** Waits until the card has a task that is neither solved nor failed, and that the student does alone. */
export const taskIsOpen = (page) => page.locator('.lesson-status[data-state="open"]').getByRole("button", { name: "Show me", disabled: false }).waitFor();

/** Presses the main button, and waits for as long as the run plays. */
export async function proceed(page) {
  await page.locator(".lesson-next").click();
  await paused(page);
  await frame(page);
}

/** Answers the question with this choice. */
export async function predict(page, choice) {
  await card(page).getByLabel(choice, { exact: true }).check();
  await press(page, "That is my prediction");
}

/** Goes to the home of Learn, from the card or from the laboratory's menu. */
export async function openCourse(page) {
  // After a reload, the page must first start and open its link.
  await page.locator(".page").waitFor();
  await frame(page);
  if (await course(page).count()) return;
  const place = page.locator(".lesson-place");
  await ((await place.count()) ? place.click() : useTool(page, "Lessons"));
  await course(page).waitFor();
}
