using System.Buffers.Binary;
using System.Text;
using Vivim.Transport.WebRtc.Stun;

namespace Vivim.Transport.WebRtc.Ice;

/// <summary>
/// Finds a path by connectivity checks (RFC 8445), and keeps asking for consent to use it (RFC 7675).
/// A deterministic core.
/// </summary>
/// <param name="isControlling">Whether this end nominates the path.</param>
/// <param name="createId">Returns an unpredictable number.</param>
internal sealed class IceCore(
    IceCredentials local,
    IceCredentials remote,
    bool isControlling,
    Func<UInt128> createId,
    Action<IcePath, byte[]> send)
{
    /// <summary>The time between two checks, whatever their paths.</summary>
    public static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(20);

    /// <summary>Below the 30 s of RFC 7675, so that a dead path has ended by then.</summary>
    public static readonly TimeSpan ConsentTimeout = TimeSpan.FromSeconds(25);

    /// <summary>How long a path through TURN waits for a direct one to answer.</summary>
    public static readonly TimeSpan RelayDelay = TimeSpan.FromSeconds(1.5);

    private const int MaxPairs = 64;

    /// <summary>An offer may name a bystander's address, which must not get checks for long.</summary>
    private const int MaxBlindChecks = 10;

    private static readonly TimeSpan ConsentInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LastRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckLifetime = TimeSpan.FromSeconds(10);

    private readonly Dictionary<IcePath, Pair> pairs = [];
    private readonly List<Check> checks = [];
    private readonly byte[] localKey = Encoding.UTF8.GetBytes(local.Password);
    private readonly byte[] remoteKey = Encoding.UTF8.GetBytes(remote.Password);
    private readonly ulong tieBreaker = (ulong)createId();
    private Pair? nominee;
    private Pair? selected;
    private TimeSpan? firstAnswer;
    private TimeSpan nextCheck;

    /// <summary>The path for data, or null while there is none.</summary>
    public IcePath? Selected => selected?.Path;

    /// <summary>Whether either end's TURN server is on the selected path.</summary>
    public bool IsRelayed => selected?.IsRelayed ?? false;

    /// <summary>Adds a path to one of the other end's candidates.</summary>
    public void AddPath(IcePath path, Candidate candidate) => FindOrAdd(path, candidate);

    /// <summary>Whether the other end has proven to be at a path, so that data from there may be read.</summary>
    public bool IsProven(IcePath path) => pairs.TryGetValue(path, out var pair) && pair.IsProven;

    public bool HasLostConsent(TimeSpan now) => now - selected?.LastAnswer > ConsentTimeout;

    /// <summary>Takes a check or an answer. Whatever is not signed by the other end is dropped in silence.</summary>
    public void Receive(StunMessage message, IcePath path, TimeSpan now)
    {
        if (message.Method != StunMethod.Binding) return;
        if (message.Class == StunClass.Request) ReceiveCheck(message, path, now);
        if (message.Class == StunClass.Success) ReceiveAnswer(message, path, now);
    }

    /// <summary>Sends the next check, if one is due.</summary>
    public void Tick(TimeSpan now)
    {
        if (now < nextCheck) return;
        checks.RemoveAll(check => now - check.Sent > CheckLifetime);
        if (isControlling && nominee is null) Nominate(now);
        var due = pairs.Values.Where(pair => pair.NextCheck <= now && NeedsCheck(pair))
            .OrderByDescending(pair => pair.IsProven)
            .ThenBy(pair => pair.NextCheck)
            .ThenByDescending(pair => pair.Rank);
        if (due.FirstOrDefault() is { } next) SendCheck(next, now);
        nextCheck = now + Pace;
    }

    private bool NeedsCheck(Pair pair)
    {
        if (pair == selected || pair == nominee) return true;
        if (pair.Unanswered >= MaxBlindChecks) return false;
        if (selected is not null) return pair.IsTriggered;
        return nominee is null && (pair.LastAnswer is null || pair.IsTriggered);
    }

    private void Nominate(TimeSpan now)
    {
        if (pairs.Values.Where(pair => pair.LastAnswer is not null).MaxBy(pair => pair.Rank) is not { } best) return;
        if (best.IsRelayed && now < firstAnswer + RelayDelay && pairs.Values.Any(pair => !pair.IsRelayed)) return;
        nominee = best;
        best.NextCheck = TimeSpan.Zero;
    }

    private void SendCheck(Pair pair, TimeSpan now)
    {
        var role = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(role, tieBreaker);
        var request = new StunMessage(StunMethod.Binding, StunClass.Request, createId())
            .Add(StunAttribute.Username, $"{remote.Fragment}:{local.Fragment}")
            .Add(StunAttribute.Priority, Candidate.ComputePriority(CandidateKind.PeerReflexive, rank: 0))
            .Add(isControlling ? StunAttribute.IceControlling : StunAttribute.IceControlled, role);
        if (pair == nominee) request.Add(StunAttribute.UseCandidate, []);

        checks.Add(new Check(request.Id, pair, now, IsNominating: pair == nominee));
        var retry = FirstRetry * (1 << Math.Min(pair.Unanswered, 4));
        pair.NextCheck = now + (retry < LastRetry && pair != selected ? retry : LastRetry);
        pair.Unanswered++;
        send(pair.Path, StunCodec.Encode(request, remoteKey));
    }

    private void ReceiveCheck(StunMessage request, IcePath path, TimeSpan now)
    {
        if (request.FindText(StunAttribute.Username) != $"{local.Fragment}:{remote.Fragment}") return;
        if (!request.IsSignedWith(localKey)) return;
        var priority = request.FindNumber(StunAttribute.Priority) ?? 0;
        if (FindOrAdd(path, new Candidate(CandidateKind.PeerReflexive, path.Remote, priority)) is not { } pair) return;

        var answer = new StunMessage(StunMethod.Binding, StunClass.Success, request.Id)
            .Add(StunAttribute.XorMappedAddress, path.Remote);
        send(path, StunCodec.Encode(answer, localKey));
        pair.IsProven = true;
        pair.IsNominated |= !isControlling && request.Find(StunAttribute.UseCandidate) is not null;
        if (IsFresh(pair, now))
        {
            Select(pair, now);
        }
        else if (pair != selected && (selected is null || pair.IsNominated))
        {
            // The other end's check has opened its NAT, so one of ours can pass now.
            pair.IsTriggered = true;
            pair.Unanswered = 0;
            pair.NextCheck = TimeSpan.Zero;
        }
    }

    private void ReceiveAnswer(StunMessage answer, IcePath path, TimeSpan now)
    {
        var check = checks.Find(one => one.Id == answer.Id);
        if (check is null || check.Pair.Path != path || !answer.IsSignedWith(remoteKey)) return;
        checks.Remove(check);
        firstAnswer ??= now;

        var pair = check.Pair;
        pair.IsProven = true;
        pair.IsTriggered = false;
        pair.IsNominated |= check.IsNominating;
        pair.Unanswered = 0;
        pair.LastAnswer = now;
        if (pair != nominee || pair.IsNominated) pair.NextCheck = now + ConsentInterval;
        Select(pair, now);
    }

    /// <summary>Browsers nominate several paths, and move to another when their network changes.</summary>
    private void Select(Pair answered, TimeSpan now)
    {
        if (!answered.IsNominated) return;
        if (selected is null || !IsFresh(selected, now) || answered.Rank > selected.Rank) selected = answered;
    }

    private static bool IsFresh(Pair pair, TimeSpan now) => now - pair.LastAnswer < 2 * ConsentInterval;

    private Pair? FindOrAdd(IcePath path, Candidate candidate)
    {
        if (pairs.Count < MaxPairs && !pairs.ContainsKey(path)) pairs[path] = new Pair(path, candidate);
        return pairs.GetValueOrDefault(path);
    }

    private sealed record Check(UInt128 Id, Pair Pair, TimeSpan Sent, bool IsNominating);

    private sealed class Pair(IcePath path, Candidate candidate)
    {
        public IcePath Path => path;

        public bool IsRelayed => path.Relay is not null || candidate.Kind == CandidateKind.Relayed;

        /// <summary>Any path from the socket ranks above any through this end's TURN server.</summary>
        public long Rank => (path.Relay is null ? 1L << 32 : 0) + candidate.Priority;

        public bool IsProven { get; set; }

        public bool IsTriggered { get; set; }

        public bool IsNominated { get; set; }

        public int Unanswered { get; set; }

        public TimeSpan NextCheck { get; set; }

        public TimeSpan? LastAnswer { get; set; }
    }
}
