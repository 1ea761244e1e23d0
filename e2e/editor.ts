// The editor of Python programs.
import type { Locator, Page } from '@playwright/test';

/** The editor's text box. */
export function code(page: Page): Locator {
  return page.getByRole('textbox', { name: 'Python code' });
}

/** Replaces the text in the editor. After opening a program, first wait for its text, which would replace this one. */
export async function write(page: Page, program: string): Promise<void> {
  await code(page).press('ControlOrMeta+a');
  await page.keyboard.insertText(program);
}
