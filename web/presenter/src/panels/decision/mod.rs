//! *Be the server*: the logs of a case as a figure, and the controls with which the student decides.

pub mod view;
