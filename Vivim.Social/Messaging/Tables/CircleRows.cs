using Google.Protobuf;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Arrivals;

namespace Vivim.Social.Messaging.Tables;

/// <summary>Where a circle's log stands.</summary>
/// <param name="Head">The last sequence, or 0 before the creation.</param>
/// <param name="Bytes">The size of all entries so far.</param>
internal readonly record struct LogPosition(ulong Head, ulong Epoch, long Bytes);

/// <summary>What a log has led to.</summary>
internal sealed record LogEnd(Roster Roster, ulong Head, ulong Epoch);

/// <summary>The last entry of one installation.</summary>
internal sealed record SourceRow(string Source, ulong Counter, string EntryId, ulong Sequence);

/// <summary>How long a node keeps an entry.</summary>
internal enum EntryClass
{
    /// <summary>For ever. Every member reads it, however late they have joined.</summary>
    Roster,

    /// <summary>Until the operator's retention ends. It then becomes a <see cref="Header"/> or a <see cref="Trace"/>.</summary>
    Packet,

    /// <summary>Until its person withdraws it. It then becomes a <see cref="Packet"/> without a payload.</summary>
    Archive,

    /// <summary>An old commit without its payload, or an old grant. Later entries need its commit or its key.</summary>
    Header,

    /// <summary>Until the operator's retention ends, or a later notice replaces it.</summary>
    Notice,

    /// <summary>An old packet without a payload or a commit. It only shows a gap, so it goes once all have read it.</summary>
    Trace,
}

/// <summary>An entry of a log.</summary>
/// <param name="Audience">For a grant, the persons who may read it. Otherwise empty.</param>
/// <param name="IsWithheld">Whether the recipient had blocked the sender when it arrived.</param>
internal sealed record EntryRow(
    ulong Sequence, string Sender, EntryClass Class, string Audience, long ExpiresMs, bool IsWithheld, SignedEntry Entry)
{
    /// <summary>The first sequence of a restored entry, or 0.</summary>
    public ulong OriginalSequence { get; init; }

    /// <summary>Whether its sender has had the payload dropped.</summary>
    public bool IsWithdrawn { get; init; }

    /// <summary>Empty at the home, which derives it.</summary>
    public ByteString Stamp { get; init; } = ByteString.Empty;

    public LoggedEntry ToLogged() =>
        new() { Sequence = Sequence, Entry = Entry, OriginalSequence = OriginalSequence, Stamp = Stamp };
}

/// <summary>What a person may read of a circle.</summary>
/// <param name="Other">The peer, the inviter, or the owner of a circle of friends.</param>
/// <param name="Since">The sequence at which the person has joined, or 0.</param>
/// <param name="Until">The sequence at which the person has left, or 0.</param>
internal sealed record MemberRow(string Person, string Other, ulong Since, ulong Until)
{
    /// <summary>The sequence at which the person was invited, or 0.</summary>
    public ulong Invited { get; init; }

    /// <summary>Whether the person was a member at a sequence.</summary>
    public bool Covers(ulong sequence) => sequence >= Since && (Until == 0 || sequence <= Until);
}

/// <summary>What an entry does to a person's row.</summary>
internal enum MemberEffect
{
    /// <summary>Writes the row anew, and remembers the person's former stay.</summary>
    Replace,

    /// <summary>Makes an invited person a member.</summary>
    Join,

    /// <summary>Adds the row unless there is one.</summary>
    Add,

    /// <summary>Sets only <see cref="MemberRow.Until"/>.</summary>
    End,
}

/// <summary>The changes of one circle that become durable together.</summary>
/// <param name="Before">The head that the database must still have.</param>
internal sealed record CircleCommit(string Circle, ulong Before)
{
    public LogPosition Position { get; set; }

    /// <summary>Null if it is unchanged.</summary>
    public Roster? Roster { get; set; }

    public List<EntryRow> Entries { get; } = [];

    /// <summary>The entries among them of which people may want to hear at once.</summary>
    public List<Arrival> Arrivals { get; } = [];

    /// <summary>The notices to delete, if they are of these senders.</summary>
    public List<(ulong Sequence, string Sender)> Replaced { get; } = [];

    /// <summary>The first sequences of the entries whose payloads go, if they are of these senders.</summary>
    public List<(ulong Sequence, string Sender)> Withdrawn { get; } = [];

    /// <summary>The sequence of each person's last MLS commit among the entries.</summary>
    public Dictionary<string, ulong> Committers { get; } = new(StringComparer.Ordinal);

    /// <summary>A head that a replica takes although its home has pruned that entry, or 0.</summary>
    public ulong Floor { get; set; }

    public Dictionary<string, SourceRow> Sources { get; } = new(StringComparer.Ordinal);

    public List<(MemberEffect Effect, MemberRow Row)> Members { get; } = [];
}
