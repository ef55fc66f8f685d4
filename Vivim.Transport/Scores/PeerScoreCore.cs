using Vivim.Protocol;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Scores;

/// <summary>One kind of fault of a peer.</summary>
/// <param name="Points">What these faults have cost together.</param>
public sealed record Offence(string Reason, int Count, int Points, DateTimeOffset LastAt);

/// <summary>Why a peer may not connect.</summary>
/// <param name="Until">Null for an operator's ban, which lasts until it is lifted.</param>
public sealed record Ban(string Reason, DateTimeOffset? Until);

/// <summary>What a node holds for and against a peer.</summary>
/// <param name="Score">From 0 down to -100, where a ban begins. It recovers by one point in two seconds.</param>
/// <param name="Offences">The most recent kinds, oldest first.</param>
/// <param name="LastError">Why the last dial failed or the last connection ended, or null.</param>
public sealed record PeerStanding(int Score, IReadOnlyList<Offence> Offences, Ban? Ban, bool IsProtected, string? LastError);

/// <summary>The scores, bans and protections of the peers that a node has dealt with most recently. A deterministic core.</summary>
internal sealed class PeerScoreCore
{
    public const int BanScore = -100;

    /// <summary>Peers remembered, beside those that are protected or that an operator has banned.</summary>
    public const int MaxPeers = 4_096;

    private const int MaxOffences = 8;
    private const int MaxReasonLength = 256;

    private static readonly TimeSpan PointRecovery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProtectionTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StrangerBan = TimeSpan.FromMinutes(10);

    /// <summary>Short, because the chain may need that peer's votes.</summary>
    private static readonly TimeSpan ProtectedBan = TimeSpan.FromMinutes(1);

    private readonly Dictionary<PeerId, Entry> entries = [];

    public IEnumerable<PeerId> Peers => entries.Keys;

    public PeerStanding StandingOf(PeerId peer, DateTimeOffset now) => entries.GetValueOrDefault(peer) is { } entry
        ? new PeerStanding(entry.ScoreAt(now), [.. entry.Offences], entry.BanAt(now), entry.IsProtectedAt(now), entry.LastError)
        : new PeerStanding(0, [], null, false, null);

    public bool IsProtected(PeerId peer, DateTimeOffset now) => entries.GetValueOrDefault(peer)?.IsProtectedAt(now) == true;

    /// <returns>The ban, if this fault has led to one.</returns>
    public Ban? Penalize(PeerId peer, int points, string reason, DateTimeOffset now)
    {
        var entry = Touch(peer, now);
        if (entry.BanAt(now) is not null) return null;
        reason = PrintableText.Of(reason, MaxReasonLength);
        var before = entry.Offences.Find(offence => offence.Reason == reason) ?? new Offence(reason, 0, 0, now);
        entry.Offences.Remove(before);
        entry.Offences.Add(new Offence(reason, before.Count + 1, before.Points + points, now));
        if (entry.Offences.Count > MaxOffences) entry.Offences.RemoveAt(0);
        entry.RecoversAt = (entry.RecoversAt > now ? entry.RecoversAt : now) + (points * PointRecovery);
        if (entry.ScoreAt(now) > BanScore) return null;
        // A debt beyond the ban would outlast a short ban, and the next small fault would begin another.
        entry.RecoversAt = now + (-BanScore * PointRecovery);
        return entry.Ban = new Ban(reason, now + (entry.IsProtectedAt(now) ? ProtectedBan : StrangerBan));
    }

    /// <summary>Sets an operator's ban. Null lifts any ban, and clears the score.</summary>
    public void SetBan(PeerId peer, Ban? ban, DateTimeOffset now)
    {
        var entry = Touch(peer, now);
        entry.Ban = ban;
        if (ban is null) entry.RecoversAt = now;
    }

    /// <summary>Protects a peer for a minute.</summary>
    public void Protect(PeerId peer, DateTimeOffset now) => Touch(peer, now).ProtectedUntil = now + ProtectionTime;

    /// <summary>Protects a peer for as long as its operator wants the connection.</summary>
    public void SetWanted(PeerId peer, bool isWanted, DateTimeOffset now) => Touch(peer, now).IsWanted = isWanted;

    public void NoteError(PeerId peer, string error, DateTimeOffset now) => Touch(peer, now).LastError = error;

    private Entry Touch(PeerId peer, DateTimeOffset now)
    {
        if (!entries.TryGetValue(peer, out var entry))
        {
            if (entries.Count >= MaxPeers) ForgetOldest(now);
            entries[peer] = entry = new Entry();
        }

        entry.TouchedAt = now;
        return entry;
    }

    /// <summary>Forgets a quarter at once, so that a flood of new ids does not sort the table for each of them.</summary>
    private void ForgetOldest(DateTimeOffset now)
    {
        var oldest = entries.Where(known => !known.Value.IsProtectedAt(now) && known.Value.Ban is not { Until: null })
            .OrderBy(known => known.Value.BanAt(now) is not null).ThenBy(known => known.Value.TouchedAt).Take(MaxPeers / 4).ToList();
        foreach (var (peer, _) in oldest) entries.Remove(peer);
    }

    private sealed class Entry
    {
        public List<Offence> Offences { get; } = [];

        /// <summary>When the score will be back at 0.</summary>
        public DateTimeOffset RecoversAt { get; set; }

        public DateTimeOffset ProtectedUntil { get; set; }

        public DateTimeOffset TouchedAt { get; set; }

        public bool IsWanted { get; set; }

        public Ban? Ban { get; set; }

        public string? LastError { get; set; }

        public int ScoreAt(DateTimeOffset now) => (int)Math.Clamp(Math.Floor((now - RecoversAt) / PointRecovery), BanScore, 0);

        public Ban? BanAt(DateTimeOffset now) => Ban?.Until <= now ? null : Ban;

        public bool IsProtectedAt(DateTimeOffset now) => IsWanted || ProtectedUntil > now;
    }
}
