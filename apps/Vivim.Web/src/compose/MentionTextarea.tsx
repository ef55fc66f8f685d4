import { type KeyboardEvent, type ReactNode, useEffect, useId, useRef, useState } from "react";
import { flushSync } from "react-dom";
import { Avatar } from "../people/Avatar.tsx";
import { Name } from "../people/Name.tsx";
import { type Person, usePeopleSearch } from "../people/queries.ts";
import {
  adoptTypedName,
  type EditableText,
  filterByQuery,
  findMentionQuery,
  insertMention,
  type MentionQuery,
  takeWords,
} from "../text/mentions.ts";
import { cn } from "../ui/cn.ts";
import { useDebounced } from "../ui/hooks.ts";

const MAX_OPTIONS = 5;
const MAX_CANDIDATES = 50;
const DEBOUNCE_MS = 120;

type Props = { value: EditableText; placeholder: string; onChange: (value: EditableText) => void };

/** The text of a post. Typing "@" lists people: arrows choose, Enter or Tab inserts, and Escape closes the list. */
export function MentionTextarea({ value, placeholder, onChange }: Props): ReactNode {
  const textarea = useRef<HTMLTextAreaElement>(null);
  const listId = useId();
  const [mention, setMention] = useState<MentionQuery>();
  const [activeDid, setActiveDid] = useState<string>();
  const candidates = useCandidates(mention?.query);
  const options = mention ? filterByQuery(candidates, mention.query).slice(0, MAX_OPTIONS) : [];
  const active = options.find(({ did }) => did === activeDid) ?? options[0];

  // A restored draft continues at its end.
  useEffect(() => {
    const element = textarea.current;
    element?.setSelectionRange(element.value.length, element.value.length);
  }, []);

  useEffect(() => {
    const adopted = mention ? adoptTypedName(value, mention, candidates) : value;
    if (adopted !== value) onChange(adopted);
  });

  function handleChange({ value: text, selectionStart }: HTMLTextAreaElement): void {
    onChange({ text, mentions: value.mentions });
    setMention(findMentionQuery(text, selectionStart));
    setActiveDid(undefined);
  }

  function closeIfCaretLeft({ selectionStart }: HTMLTextAreaElement): void {
    setMention((current) => (current?.end === selectionStart ? current : undefined));
  }

  function choose(person: Person): void {
    if (!mention) return;
    const inserted = insertMention(value, mention, person);
    setMention(undefined);
    flushSync(() => onChange(inserted.value));
    textarea.current?.setSelectionRange(inserted.caret, inserted.caret);
  }

  function handleKeyDown(event: KeyboardEvent): void {
    if (!active || event.nativeEvent.isComposing || event.ctrlKey || event.metaKey || event.shiftKey) return;
    const move = (step: number) => setActiveDid(options.at((options.indexOf(active) + step) % options.length)?.did);
    switch (event.key) {
      case "ArrowDown":
        move(1);
        break;
      case "ArrowUp":
        move(-1);
        break;
      case "Enter":
      case "Tab":
        choose(active);
        break;
      case "Escape":
        setMention(undefined);
        break;
      default:
        return;
    }
    event.preventDefault();
  }

  return (
    <div className="relative min-h-24 min-w-0 grow">
      <textarea
        ref={textarea}
        autoFocus
        dir="auto"
        rows={4}
        aria-label="Post text"
        aria-autocomplete="list"
        aria-controls={active && listId}
        aria-activedescendant={active && `${listId}-${active.did}`}
        placeholder={placeholder}
        value={value.text}
        onChange={({ target }) => handleChange(target)}
        onSelect={({ currentTarget }) => closeIfCaretLeft(currentTarget)}
        onBlur={() => setMention(undefined)}
        onKeyDown={handleKeyDown}
        className={cn(
          "field-sizing-content block max-h-[45dvh] w-full resize-none py-2 text-lg leading-snug outline-none",
          !active && "min-h-24",
        )}
      />
      {active && (
        <ul
          id={listId}
          role="listbox"
          aria-label="People to mention"
          onMouseDown={(event) => event.preventDefault()}
          className="absolute z-10 w-full max-w-80 rounded-xl border bg-card p-1 shadow-lg"
        >
          {options.map((person) => (
            <li
              key={person.did}
              id={`${listId}-${person.did}`}
              role="option"
              aria-selected={person === active}
              onClick={() => choose(person)}
              className="flex cursor-pointer items-center gap-2 rounded-lg px-2 py-1 hover:bg-muted aria-selected:bg-accent"
            >
              <Avatar did={person.did} className="size-8" />
              <Name did={person.did} isStacked />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}

/** What follows a name may be private. So the node gets its first word, and the second only if that finds too many. */
function useCandidates(query: string | undefined): Person[] {
  const settled = useDebounced(query, DEBOUNCE_MS);
  const { data: broad = [] } = usePeopleSearch(settled && takeWords(settled, 1), MAX_CANDIDATES);
  const narrower = settled && broad.length === MAX_CANDIDATES ? takeWords(settled, 2) : undefined;
  return usePeopleSearch(narrower, MAX_CANDIDATES).data ?? broad;
}
