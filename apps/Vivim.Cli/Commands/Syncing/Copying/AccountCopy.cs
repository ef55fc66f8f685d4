namespace Vivim.Cli.Commands.Syncing.Copying;

/// <summary>
/// What a person can read of an export without VIVIM (docs/spec/export.md). No import reads it. The web app writes the
/// same from apps/Vivim.Web/src/moving/copy.ts. Each time is in UTC, as in <c>2027-01-05T13:40:00Z</c>.
/// </summary>
/// <param name="Posts">Newest first.</param>
/// <param name="Conversations">Null unless the person has asked for them, as are the notes.</param>
/// <param name="Lacks">A sentence for each thing that was not to be had.</param>
internal sealed record AccountCopy(
    string Time,
    CopiedPeople People,
    IReadOnlyList<CopiedPost> Posts,
    IReadOnlyList<CopiedConversation>? Conversations,
    CopiedNotes? Notes,
    IReadOnlyList<string> Lacks)
{
    /// <param name="milliseconds">Since 1970. A number that is no date becomes the nearest one.</param>
    public static string FormatTime(long milliseconds)
    {
        var clamped = Math.Clamp(milliseconds, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        return $"{DateTimeOffset.FromUnixTimeMilliseconds(clamped):yyyy-MM-dd'T'HH:mm:ss'Z'}";
    }
}

/// <param name="Name">Empty without a profile.</param>
internal sealed record CopiedPerson(string Did, string Name);

/// <summary>The file people.json.</summary>
internal sealed record CopiedPeople(
    CopiedProfile Profile,
    IReadOnlyList<CopiedPerson> Following,
    IReadOnlyList<CopiedPerson> Followers,
    IReadOnlyList<CopiedPerson> Friends);

internal sealed record CopiedProfile(string Did, string Name, string About, IReadOnlyList<CopiedFile> Files);

/// <param name="Name">What its sender has called it. The files of public posts have no name.</param>
/// <param name="Path">Of its named copy, from the export's folder. Null if the export lacks it.</param>
internal sealed record CopiedFile(string Cid, string MediaType, string Name, string Alt, string? Path = null);

/// <param name="Text">Null if the export lacks it.</param>
internal sealed record CopiedVersion(string? Text, IReadOnlyList<CopiedFile> Files);

internal sealed record CopiedPost(
    string Id, string Time, string? Text, IReadOnlyList<CopiedFile> Files, string? ReplyTo, string? Quote);

/// <param name="Id">That of a conversation, or <c>assistant:</c> and that of a thread.</param>
/// <param name="Path">Of its page.</param>
/// <param name="Messages">Oldest first.</param>
internal sealed record CopiedConversation(string Id, string Name, string Path, IReadOnlyList<CopiedMessage> Messages);

/// <param name="Kind"><c>message</c>, <c>post</c>, <c>call</c>, <c>deleted</c> or <c>system</c>.</param>
internal sealed record CopiedMessage(string Id, string Time, string Kind, CopiedPerson Sender, string Text)
{
    /// <summary>The AI that has written it for its sender, or empty.</summary>
    public string Ai { get; init; } = "";

    public string? ReplyTo { get; init; }

    public IReadOnlyList<CopiedFile> Files { get; init; } = [];

    public IReadOnlyList<string> EarlierTexts { get; init; } = [];

    public IReadOnlyList<CopiedChoice> Poll { get; init; } = [];

    public IReadOnlyList<CopiedChoice> Reactions { get; init; } = [];

    /// <summary>Messages of another conversation, as the sender quotes them.</summary>
    public IReadOnlyList<CopiedQuote> Quotes { get; init; } = [];
}

/// <summary>A poll's option or an emoji, with who has chosen it.</summary>
internal sealed record CopiedChoice(string Text, IReadOnlyList<CopiedPerson> People);

internal sealed record CopiedQuote(string Time, CopiedPerson Sender, string Text);

/// <summary>The file notes.json.</summary>
/// <param name="Drafts">A draft with a conflict is listed once for each text.</param>
/// <param name="Assistant">The notes that the person's assistant reads.</param>
internal sealed record CopiedNotes(
    IReadOnlyList<CopiedDraft> Drafts,
    IReadOnlyList<CopiedList> Lists,
    IReadOnlyList<CopiedBookmark> Bookmarks,
    IReadOnlyList<CopiedNote> Assistant);

internal sealed record CopiedDraft(string Name, string Text);

internal sealed record CopiedList(string Name, IReadOnlyList<string> Items);

internal sealed record CopiedBookmark(string Post, string Note, long TimeMs);

internal sealed record CopiedNote(string Time, string Text);
