using Vivim.Actors.Tasks;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;

namespace Vivim.Transport.Discovery;

/// <summary>
/// The peers that the node could dial, each with its backoff. Every source subnet has an equal chance to be picked from,
/// however many peers it names. A deterministic core.
/// </summary>
/// <param name="chance">Returns random numbers from 0 to 1.</param>
internal sealed class CandidateSet(Func<double> chance)
{
    private const int MaxCandidates = 2_048;
    private const int MaxPerSource = 64;
    private const int MaxPerSharedSource = 256;
    private const int MaxFailures = 8;

    private static readonly RetryPolicy Backoff =
        new(MaxFailures, TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(2), JitterPercent: 50);

    private readonly Dictionary<PeerId, Entry> entries = [];

    public int Count => entries.Count;

    public bool Contains(PeerId peer) => entries.ContainsKey(peer);

    /// <summary>Adds a peer that the operator has named. It is never dropped, and keeps these addresses.</summary>
    public void Pin(PeerHint hint) => entries[hint.Peer] = new Entry(hint, sequence: 0) { IsPinned = true };

    /// <summary>
    /// Adds a peer, or takes its newer addresses. Its backoff stays, so that nobody can hurry the next dial.
    /// </summary>
    /// <param name="sequence">That of its signed record, or 0.</param>
    public void Add(PeerHint hint, ulong sequence)
    {
        var known = entries.GetValueOrDefault(hint.Peer);
        if (known is not null && (known.IsPinned || (sequence <= known.Sequence && !hint.IsFirstHand))) return;
        entries.Remove(hint.Peer);
        MakeRoom(hint.Source);
        entries[hint.Peer] = new Entry(hint, Math.Max(sequence, known?.Sequence ?? 0))
        {
            Failures = known?.Failures ?? 0,
            DueAt = known?.DueAt ?? default,
        };
    }

    /// <summary>Picks peers to dial. Each counts as failed until <see cref="NoteSuccess"/>.</summary>
    /// <param name="isOnline">
    /// Whether the node has any peer. Without one, failures may be its own, so nobody is dropped.
    /// </param>
    public List<PeerHint> Take(int count, Func<PeerHint, bool> fits, bool isOnline, TimeSpan now)
    {
        var due = entries.Values.Where(entry => entry.DueAt <= now && fits(entry.Hint)).OrderBy(_ => chance());
        var picked = due.GroupBy(entry => entry.Hint.Source).SelectMany(source => source.Index())
            .OrderBy(entry => entry.Index).Take(count).Select(entry => entry.Item).ToList();
        foreach (var entry in picked)
        {
            entry.Failures++;
            entry.DueAt = now + Backoff.DelayAfter(entry.Failures, chance());
            if (entry.Failures >= MaxFailures && isOnline && !entry.IsPinned) entries.Remove(entry.Hint.Peer);
        }

        return [.. picked.Select(entry => entry.Hint)];
    }

    /// <summary>Notes a connection that has lasted.</summary>
    public void NoteSuccess(PeerId peer)
    {
        if (entries.TryGetValue(peer, out var entry)) entry.Failures = 0;
    }

    /// <summary>Ends all pauses.</summary>
    public void ResetBackoffs()
    {
        foreach (var entry in entries.Values) entry.DueAt = default;
    }

    /// <summary>A source displaces only its own peers, or those of the source that has named the most.</summary>
    private void MakeRoom(Subnet source)
    {
        var crowd = entries.Values.Where(entry => !entry.IsPinned && entry.Hint.Source == source).ToList();
        if (crowd.Count < (source.IsShared ? MaxPerSharedSource : MaxPerSource))
        {
            if (entries.Count < MaxCandidates) return;
            var sources = entries.Values.Where(entry => !entry.IsPinned).GroupBy(entry => entry.Hint.Source);
            crowd = sources.MaxBy(one => one.Count())?.ToList() ?? [];
        }

        if (crowd.MaxBy(entry => (entry.Failures, chance())) is { } worst) entries.Remove(worst.Hint.Peer);
    }

    private sealed class Entry(PeerHint hint, ulong sequence)
    {
        public PeerHint Hint => hint;

        public ulong Sequence => sequence;

        public bool IsPinned { get; init; }

        public int Failures { get; set; }

        public TimeSpan DueAt { get; set; }
    }
}
