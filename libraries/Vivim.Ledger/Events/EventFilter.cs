using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Events;

/// <summary>Which events a reader wants.</summary>
public sealed class EventFilter
{
    /// <summary>The most DIDs that one filter may name, authors and subjects together.</summary>
    public const int MaxDids = 1_024;

    private readonly HashSet<Did> authors;
    private readonly HashSet<Did> subjects;
    private readonly HashSet<LedgerEventType> types;
    private readonly ulong[] authorHashes;
    private readonly ulong[] subjectHashes;
    private readonly ulong typeBits;

    /// <summary>An event must meet all three conditions. An empty list is no condition.</summary>
    /// <param name="authors">Wanted actors.</param>
    /// <exception cref="ArgumentException">More than <see cref="MaxDids"/> DIDs.</exception>
    public EventFilter(IEnumerable<Did> authors, IEnumerable<LedgerEventType> types, IEnumerable<Did>? subjects = null)
    {
        (this.authors, this.subjects, this.types) = ([.. authors], [.. subjects ?? []], [.. types]);
        if (this.authors.Count + this.subjects.Count > MaxDids)
            throw new ArgumentException($"at most {MaxDids} authors and subjects are allowed", nameof(authors));
        authorHashes = [.. this.authors.Select(author => EventSummary.HashOf(author)).Order()];
        subjectHashes = [.. this.subjects.Select(subject => EventSummary.HashOf(subject)).Order()];
        typeBits = this.types.Aggregate(0UL, (bits, type) => bits | EventSummary.TypeBit(type));
    }

    /// <summary>Takes every event.</summary>
    public static EventFilter All { get; } = new([], []);

    /// <summary>Whether every event is wanted.</summary>
    public bool IsAll => authors.Count == 0 && subjects.Count == 0 && types.Count == 0;

    /// <summary>Whether the author or the subject is enough.</summary>
    private bool NeedsEither { get; init; }

    /// <summary>Takes the events whose actor or subject is one DID.</summary>
    public static EventFilter Involving(Did did, IEnumerable<LedgerEventType> types) => new([did], types, [did]) { NeedsEither = true };

    /// <summary>Whether an event with these fields is wanted.</summary>
    public bool Matches(LedgerEventType type, in Did actor, in Did subject) =>
        (types.Count == 0 || types.Contains(type))
        && Join(authors.Count == 0 || authors.Contains(actor), subjects.Count == 0 || subjects.Contains(subject));

    /// <summary>False where none of the summarized events is wanted; true where one is, or rarely where the summary cannot tell.</summary>
    /// <param name="summary">An <see cref="EventSummary"/>.</param>
    public bool MayMatch(ReadOnlySpan<byte> summary)
    {
        var present = EventSummary.TypesOf(summary);
        if (types.Count > 0) present &= typeBits;
        return present != 0 && Join(
            authors.Count == 0 || EventSummary.MayHave(summary, authorHashes, present),
            subjects.Count == 0 || EventSummary.MayHaveSubject(summary, subjectHashes));
    }

    private bool Join(bool hasAuthor, bool hasSubject) => NeedsEither ? hasAuthor || hasSubject : hasAuthor && hasSubject;
}
