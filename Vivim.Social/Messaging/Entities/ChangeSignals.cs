using System.Threading.Channels;
using Vivim.Protocol.Keys;

namespace Vivim.Social.Messaging.Entities;

/// <summary>
/// Wakes this node's watchers of a topic, which is a circle's id or a person's DID. A signal may get lost between
/// nodes, so watchers also look now and then. Thread-safe.
/// </summary>
internal sealed class ChangeSignals
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, HashSet<Subscription>> watchers = new(StringComparer.Ordinal);

    /// <summary>Receives what this node's entities publish, to pass it on. It must not block.</summary>
    public Action<IReadOnlyList<string>>? Forward { get; set; }

    /// <summary>Announces a durable change by an entity of this node.</summary>
    public void Publish(IReadOnlyList<string> topics)
    {
        Wake(topics);
        Forward?.Invoke(topics);
    }

    /// <summary>Wakes only this node's watchers.</summary>
    public void Wake(IEnumerable<string> topics)
    {
        lock (gate)
        {
            foreach (var subscription in topics.SelectMany(topic => watchers.GetValueOrDefault(topic) ?? []))
            {
                subscription.Wake();
            }
        }
    }

    /// <summary>The topic of a person's friend requests.</summary>
    public static string OfFriendRequests(Did person) => $"friends {person}";

    public Subscription Subscribe() => new(this);

    /// <summary>One watcher's topics. Signals that it has not yet waited for merge into one.</summary>
    internal sealed class Subscription(ChangeSignals signals) : IDisposable
    {
        private readonly Channel<bool> pending = Channel.CreateBounded<bool>(1);
        private readonly HashSet<string> topics = new(StringComparer.Ordinal);

        public void Add(IEnumerable<string> added)
        {
            lock (signals.gate)
            {
                foreach (var topic in added.Where(topics.Add))
                {
                    signals.watchers.TryAdd(topic, []);
                    signals.watchers[topic].Add(this);
                }
            }
        }

        /// <summary>Ends with a signal, or after the timeout.</summary>
        public async Task Wait(TimeSpan timeout, TimeProvider clock, CancellationToken cancellation)
        {
            using var timer = clock.CreateTimer(_ => Wake(), null, timeout, Timeout.InfiniteTimeSpan);
            await pending.Reader.ReadAsync(cancellation);
        }

        /// <summary>Takes a signal if one has come.</summary>
        public bool TryTake() => pending.Reader.TryRead(out _);

        public void Dispose()
        {
            lock (signals.gate)
            {
                foreach (var topic in topics)
                {
                    var watching = signals.watchers[topic];
                    watching.Remove(this);
                    if (watching.Count == 0) signals.watchers.Remove(topic);
                }

                topics.Clear();
            }
        }

        public void Wake() => pending.Writer.TryWrite(true);
    }
}
