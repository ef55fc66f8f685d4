using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Scores;

/// <summary>The shell of a <see cref="PeerScoreCore"/>, which all transports of a node share. Thread-safe.</summary>
public sealed class PeerBook(TimeProvider clock)
{
    private readonly Lock gate = new();
    private readonly PeerScoreCore core = new();
    private readonly (DateTimeOffset Time, long Timestamp) begun = (clock.GetUtcNow(), clock.GetTimestamp());
    private readonly List<Action<PeerId, Ban>> banHandlers = [];

    /// <summary>The peers that the book knows.</summary>
    public IReadOnlyList<PeerId> Peers => With(_ => core.Peers.ToList());

    /// <summary>Runs evenly, so that setting the machine's clock neither prolongs a ban nor ends a protection.</summary>
    private DateTimeOffset Now => begun.Time + clock.GetElapsedTime(begun.Timestamp);

    /// <summary>Adds a handler for every ban that begins. It must not block.</summary>
    public void OnBan(Action<PeerId, Ban> handler) => Change(_ => banHandlers.Add(handler));

    /// <summary>The peer's score and all else that the book knows. An unknown peer has the score 0.</summary>
    public PeerStanding StandingOf(PeerId peer) => With(now => core.StandingOf(peer, now));

    /// <inheritdoc cref="IPeerLink.IsProtected"/>
    public bool IsProtected(PeerId peer) => With(now => core.IsProtected(peer, now));

    /// <inheritdoc cref="IPeerLink.Penalize"/>
    /// <param name="times">How often the peer did it.</param>
    public void Penalize(PeerId peer, Penalty penalty, string reason, long times = 1)
    {
        var points = (int)Math.Min(times * (int)penalty, -PeerScoreCore.BanScore);
        if (With(now => core.Penalize(peer, points, reason, now)) is { } ban) Tell(peer, ban);
    }

    /// <summary>Bans a peer until <see cref="Unban"/>.</summary>
    public void Ban(PeerId peer, string reason)
    {
        var ban = new Ban(reason, Until: null);
        Change(now => core.SetBan(peer, ban, now));
        Tell(peer, ban);
    }

    /// <summary>Lifts any ban, and clears the score.</summary>
    public void Unban(PeerId peer) => Change(now => core.SetBan(peer, null, now));

    /// <inheritdoc cref="IPeerLink.Protect"/>
    public void Protect(PeerId peer) => Change(now => core.Protect(peer, now));

    /// <inheritdoc cref="PeerScoreCore.SetWanted"/>
    public void SetWanted(PeerId peer, bool isWanted) => Change(now => core.SetWanted(peer, isWanted, now));

    /// <summary>Keeps the reason why a dial failed or a connection ended.</summary>
    public void NoteError(PeerId peer, string error) => Change(now => core.NoteError(peer, error, now));

    private void Tell(PeerId peer, Ban ban)
    {
        foreach (var handler in With(_ => banHandlers.ToList())) handler(peer, ban);
    }

    private T With<T>(Func<DateTimeOffset, T> read)
    {
        lock (gate) return read(Now);
    }

    private void Change(Action<DateTimeOffset> change)
    {
        lock (gate) change(Now);
    }
}
