using Vivim.Protocol;
using Vivim.Protocol.Keys;

namespace Vivim.Gateway.Limits;

/// <summary>What a connection's place is worth.</summary>
internal enum PlaceKind
{
    /// <summary>Within the limits.</summary>
    Regular,

    /// <summary>Beyond the limits: the node serves only an operator's call on it, and ends it when none comes in time.</summary>
    Trial,

    /// <summary>Beyond the limits, and an operator's.</summary>
    Operator,
}

/// <summary>The place of one connection among those of the node.</summary>
/// <param name="opened">When the connection came.</param>
/// <param name="close">How the connection is ended; the book does not call it.</param>
internal sealed class ConnectionPlace(CallerAddress address, TimeSpan opened, Action close)
{
    private int calls;
    private int streams;
    private TimeSpan? lastCallEnded;

    /// <summary>Where the connection comes from.</summary>
    public CallerAddress Address => address;

    /// <summary>The person whose share holds the place, because the address had none left.</summary>
    public Did? Person { get; internal set; }

    /// <summary>Whose share holds the place.</summary>
    public CallerAddress Holder => Person is { } person ? address.For(person) : address;

    /// <summary>Ends the connection.</summary>
    public Action Close => close;

    /// <summary>What it is worth.</summary>
    public PlaceKind Kind { get; internal set; }

    /// <summary>Whether the connection has no call under way.</summary>
    public bool IsIdle => calls == 0;

    /// <summary>Whether it has ever made a call.</summary>
    public bool HasCalled { get; private set; }

    /// <summary>Since when it is idle, where it is.</summary>
    public TimeSpan IdleSince => lastCallEnded ?? opened;

    /// <summary>When the connection came.</summary>
    public TimeSpan Opened => opened;

    /// <summary>Counts one more of its calls as a stream. Thread-safe.</summary>
    /// <returns>The connection's streams, with this one.</returns>
    public int BeginStream() => Interlocked.Increment(ref streams);

    /// <summary>A stream is over. Thread-safe.</summary>
    public void EndStream() => Interlocked.Decrement(ref streams);

    /// <summary>A request has arrived, and is yet to be routed. On trial, it counts only once it proves to be an operator's.</summary>
    public void NoteRequest() => HasCalled |= Kind != PlaceKind.Trial;

    /// <summary>A call of the connection begins. A connection that is still on trial is an operator's by it.</summary>
    public void Begin()
    {
        calls++;
        HasCalled = true;
        if (Kind == PlaceKind.Trial) Kind = PlaceKind.Operator;
    }

    /// <summary>A call of the connection is over.</summary>
    public void End(TimeSpan now)
    {
        calls--;
        lastCallEnded = now;
    }
}

/// <summary>What becomes of a new connection.</summary>
/// <param name="Place">Its place; null where it is refused.</param>
/// <param name="GaveWay">The place of the connection that is to be ended for it; null for none.</param>
internal readonly record struct Entry(ConnectionPlace? Place, ConnectionPlace? GaveWay);

/// <summary>
/// Knows every connection of the node, and shares the places by <see cref="FairShares"/>. Where a new connection finds none, one without a
/// call under way gives way to it, first those that have never made a call: so connections that do nothing keep nobody out. Where all are
/// busy, a few trial places are left, for operators. A deterministic core.
/// </summary>
/// <param name="total">Connections within the limits.</param>
[Deterministic]
internal sealed class ConnectionBook(int total)
{
    /// <summary>Places beyond the limits, for operators and those who are still to show that they are.</summary>
    public const int Extra = 16;

    /// <summary>How long a connection on trial is left to make its call, where its address has no other on trial.</summary>
    public static readonly TimeSpan TrialTime = TimeSpan.FromSeconds(1);

    /// <summary>An address may hold one in so many of the free places.</summary>
    private const long Divisor = 8;

    private readonly FairShares shares = new(total);
    private readonly Dictionary<CallerAddress, HashSet<ConnectionPlace>> regular = [];
    private readonly HashSet<ConnectionPlace> extra = [];

    /// <summary>Connections that have a place.</summary>
    public int Count => (int)shares.Used + extra.Count;

    /// <summary>A connection comes.</summary>
    /// <param name="close">How it is ended.</param>
    public Entry Enter(CallerAddress address, TimeSpan now, Action close)
    {
        var place = new ConnectionPlace(address, now, close);
        return EnterRegular(place) ?? EnterOnTrial(place, now);
    }

    /// <summary>Gives a connection on trial the regular place that a new connection would get now, if there is one.</summary>
    /// <returns>The idle connection that must be closed for it, or null.</returns>
    public ConnectionPlace? Reconsider(ConnectionPlace place, Did? person = null)
    {
        if (place.Kind != PlaceKind.Trial || !extra.Contains(place)) return null;
        place.Person = person;
        return EnterRegular(place)?.GaveWay;
    }

    /// <summary>A connection has ended. Says nothing where it has left before.</summary>
    public void Leave(ConnectionPlace place)
    {
        if (extra.Remove(place) || !regular.TryGetValue(place.Holder, out var places) || !places.Remove(place)) return;
        if (places.Count == 0) regular.Remove(place.Holder);
        shares.Give(place.Holder, 1);
    }

    /// <summary>Those that have made no call in time; one that is refused counts for none. A proxy may keep spare ones.</summary>
    public IReadOnlyList<ConnectionPlace> Overdue(TimeSpan now, TimeSpan limit) =>
    [
        .. regular.Where(entry => !entry.Key.IsProxy).SelectMany(entry => entry.Value).Concat(extra)
            .Where(place => !place.HasCalled && now - place.Opened >= limit),
    ];

    private Entry? EnterRegular(ConnectionPlace place)
    {
        if (shares.Fits(place.Holder, 1, Divisor)) return new Entry(Add(place), null);
        if (GivesWay(place.Holder) is not { } other) return null;
        Leave(other);
        return new Entry(Add(place), other);
    }

    private ConnectionPlace Add(ConnectionPlace place)
    {
        extra.Remove(place);
        place.Kind = PlaceKind.Regular;
        shares.Charge(place.Holder, 1);
        if (!regular.TryGetValue(place.Holder, out var places)) regular[place.Holder] = places = [];
        places.Add(place);
        return place;
    }

    private ConnectionPlace? GivesWay(CallerAddress address)
    {
        var own = shares.Held(address);
        if (own > 0 && Idle(address) is { } ownIdle) return ownIdle;
        // No address gives way to one that has as many, nor the own machine to another.
        var larger = regular.Where(entry => entry.Value.Count > own + 1 && (address.IsOwnMachine || !entry.Key.IsOwnMachine));
        var idle = larger.OrderByDescending(entry => entry.Value.Count).Select(entry => Idle(entry.Key));
        return idle.FirstOrDefault(place => place is not null);
    }

    /// <summary>A proxy's new connection is about to carry somebody's call, so it does not go first.</summary>
    private ConnectionPlace? Idle(CallerAddress address) =>
        regular[address].Where(place => place.IsIdle).MinBy(place => (place.HasCalled || address.IsProxy, place.IdleSince));

    private Entry EnterOnTrial(ConnectionPlace place, TimeSpan now)
    {
        place.Kind = PlaceKind.Trial;
        ConnectionPlace? other = null;
        if (extra.Count >= Extra)
        {
            // Not at once the only one of its address: an operator's call may be on its way.
            var trials = extra.Where(taken => taken.Kind == PlaceKind.Trial).GroupBy(taken => taken.Address);
            other = trials.OrderByDescending(group => group.Count()).ThenBy(group => group.Min(taken => taken.Opened)).FirstOrDefault()
                ?.MinBy(taken => taken.Opened);
            if (other is null) return new Entry(null, null);
            if (now - other.Opened < TrialTime && extra.Count(taken => taken.Address == other.Address) == 1) return new Entry(null, null);
            extra.Remove(other);
        }

        extra.Add(place);
        return new Entry(place, other);
    }
}
