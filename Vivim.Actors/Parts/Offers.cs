using System.Collections.Concurrent;
using Vivim.Protocol.Errors;

namespace Vivim.Actors.Parts;

/// <summary>
/// What the host and the parts offer to others, by type. The ports are open before a node has started, so callers can be early.
/// Thread-safe.
/// </summary>
public sealed class Offers
{
    private readonly ConcurrentDictionary<Type, object> offered = new();

    /// <summary>Offers something from now on.</summary>
    /// <exception cref="InvalidOperationException">This type is offered already.</exception>
    public T Add<T>(T offer)
        where T : class => offered.TryAdd(typeof(T), offer) ? offer : throw new InvalidOperationException($"{typeof(T)} is offered twice");

    /// <summary>Null where nobody offers the type now.</summary>
    public T? Find<T>()
        where T : class => (T?)offered.GetValueOrDefault(typeof(T));

    /// <exception cref="CallRefusedException">NOT_READY: nobody offers the type now.</exception>
    public T Require<T>()
        where T : class => Find<T>() ?? throw ErrorReason.NotReady.Because();

    /// <summary>For the host: the node stops.</summary>
    public void Withdraw() => offered.Clear();
}

/// <summary>One offer. A service asks for this in its constructor, and so says what it depends on.</summary>
public sealed class Offered<T>(Offers offers)
    where T : class
{
    /// <exception cref="CallRefusedException">NOT_READY: the node is starting or stopping.</exception>
    public T Value => offers.Require<T>();
}
