/** The variable with which `npm test` names the folder for the logs of failed tests. */
export const LOG_FOLDER = "TEST_LOG_FOLDER";
