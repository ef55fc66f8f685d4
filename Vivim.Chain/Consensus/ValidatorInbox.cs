using System.Collections.Concurrent;
using Akka.Actor;
using Vivim.Actors.Sharding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

/// <summary>
/// Hands other operators' messages to this cluster's validators, with back-pressure on each sending validator. Thread-safe.
/// After a sender's share, its lanes wait until the recipients have worked through their mailboxes. So a liar delays only itself.
/// </summary>
internal sealed class ValidatorInbox(IReadOnlySet<PublicKey> own, IActorRef region)
{
    private const int ShareMessages = 64;

    /// <summary>What a message with a block counts for.</summary>
    private const int BlockMessages = 16;

    /// <summary>A validator that is moving answers late, and must not hold up the others' messages for long.</summary>
    private static readonly TimeSpan SettleLimit = TimeSpan.FromSeconds(1);

    /// <summary>Only validators have speakers, so this table grows with the set and no faster.</summary>
    private readonly ConcurrentDictionary<PublicKey, Share> shares = new();

    /// <summary>Returns when the lane may go on.</summary>
    public Task Deliver(AddressedMessage addressed)
    {
        ValidatorDelivery.Deliver(addressed, own, region);
        var share = shares.GetOrAdd(addressed.From, static _ => new Share());
        lock (share)
        {
            share.Used += addressed.Message is ConsensusMessage.Proposed { Block: not null } ? BlockMessages : 1;
            if (share.Used >= ShareMessages && share.Settled.IsCompleted) (share.Used, share.Settled) = (0, Settle());
            return share.Settled;
        }
    }

    private async Task Settle()
    {
        Task answers = Task.WhenAll(own.Select(key => region.Ask<EntityStatus>(new CheckEntity(ValidatorEntity.IdOf(key)), SettleLimit)));
        await answers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed class Share
    {
        public int Used { get; set; }

        public Task Settled { get; set; } = Task.CompletedTask;
    }
}
