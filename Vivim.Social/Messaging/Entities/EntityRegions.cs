using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Google.Protobuf;
using Vivim.Actors.Serialization;
using Vivim.Actors.Sharding;
using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Social.Messaging.Arrivals;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Entities;

/// <summary>What all circles and mailboxes of a node share.</summary>
internal sealed record EntityContext(TableStore Store, ChangeSignals Signals, long MaxArchiveBytes, TimeProvider Clock)
{
    /// <summary>What this node's circles have made durable. If nobody keeps up, the oldest ones go.</summary>
    public Channel<Arrival> Arrivals { get; } =
        Channel.CreateBounded<Arrival>(new BoundedChannelOptions(50_000) { FullMode = BoundedChannelFullMode.DropOldest });

    public long NowMs => Clock.GetUtcNow().ToUnixTimeMilliseconds();
}

/// <summary>Starts the shard regions of circles and mailboxes, and sends them commands. Thread-safe.</summary>
/// <param name="findRegion">Returns the actor that routes a region's commands to its entities.</param>
internal sealed class EntityRegions(Func<string, IActorRef> findRegion)
{
    private const int Shards = 16;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    public static async Task<EntityRegions> Start(ActorSystem system, EntityContext context)
    {
        var sharding = ClusterSharding.Get(system);
        var settings = ShardRegions.Settings(system).WithPassivateIdleAfter(IdleTimeout);
        await sharding.StartAsync(
            CircleActor.Region,
            id => EntityProps.Create(() => new CircleActor(id, context)),
            settings,
            HashCodeMessageExtractor.Create(Shards, message => (message as CircleCommand)?.Circle));
        await sharding.StartAsync(
            MailboxActor.Region,
            owner => EntityProps.Create(() => new MailboxActor(owner, context)),
            settings,
            HashCodeMessageExtractor.Create(Shards, message => (message as MailboxCommand)?.Owner));
        return new EntityRegions(region => ShardRegions.WhileRunning(system, region));
    }

    /// <summary>Returns the answer once the outcome is durable.</summary>
    /// <exception cref="CallRefusedException">The entity has refused, or NOT_ANSWERED: the outcome is unknown.</exception>
    public Task<EntityAnswer> Send(CircleCommand command, CancellationToken cancellation) =>
        Ask(CircleActor.Region, command, cancellation);

    /// <inheritdoc cref="Send(CircleCommand, CancellationToken)"/>
    public Task Send(MailboxCommand command, CancellationToken cancellation) =>
        Ask(MailboxActor.Region, command, cancellation);

    private async Task<EntityAnswer> Ask(string region, object command, CancellationToken cancellation)
    {
        try
        {
            var answer = await findRegion(region).Ask<EntityAnswer>(command, AnswerTimeout, cancellation);
            return answer.Refusal is { } refusal ? throw refusal.ToException() : answer;
        }
        catch (AskTimeoutException)
        {
            throw ErrorReason.NotAnswered.Because($"the region {region} does not answer: try again shortly");
        }
    }
}

/// <summary>Serializes what a node and the entities send each other.</summary>
internal sealed class CircleSerializer(ExtendedActorSystem system) : ManifestSerializer(system, SerializerId.Messages, All)
{
    public static readonly IReadOnlyList<MessageForm> All =
    [
        MessageForm.Of(
            "circle-command/1", command => command.ToByteArray(), bytes => CircleCommand.Parser.ParseFrom(bytes)),
        MessageForm.Of(
            "mailbox-command/1", command => command.ToByteArray(), bytes => MailboxCommand.Parser.ParseFrom(bytes)),
        MessageForm.Of("entity-answer/1", answer => answer.ToByteArray(), bytes => EntityAnswer.Parser.ParseFrom(bytes)),
    ];
}
