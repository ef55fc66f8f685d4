using Akka.Actor;
using Akka.Cluster.Sharding;
using Google.Protobuf;
using Vivim.Actors.Serialization;
using Vivim.Actors.Sharding;
using Vivim.Actors.Stores;
using Vivim.Agents.Assistants.Answers;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Assistants.Entities;

/// <summary>The shard region of people's chats. Thread-safe.</summary>
internal sealed class ChatRegion(ActorSystem system) : IChatEntities
{
    private const int Shards = 16;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Longer than a model may be silent, since passivation would interrupt its answer.</summary>
    private static readonly TimeSpan IdleTimeout = AnswerRun.Timeout + TimeSpan.FromMinutes(1);

    public Task Start(Func<string, ChatActor> create) => ClusterSharding.Get(system).StartAsync(
        ChatActor.Region,
        owner => EntityProps.Create(() => create(owner)),
        ShardRegions.Settings(system).WithPassivateIdleAfter(IdleTimeout),
        HashCodeMessageExtractor.Create(Shards, message => (message as ChatCommand)?.Owner));

    public async Task<ChatReply> Send(ChatCommand command, CancellationToken cancellation)
    {
        try
        {
            var reply = await ShardRegions.WhileRunning(system, ChatActor.Region)
                .Ask<ChatReply>(command, AnswerTimeout, cancellation);
            return reply.Reason.Length == 0
                ? reply
                : throw ErrorReason.All.GetValueOrDefault(reply.Reason, ErrorReason.Internal).Because(reply.Message);
        }
        catch (AskTimeoutException)
        {
            throw ErrorReason.NotAnswered.Because($"the region {ChatActor.Region} does not answer: try again shortly");
        }
    }
}

/// <summary>Serializes what a node and the entities send each other.</summary>
internal sealed class ChatSerializer(ExtendedActorSystem system) : ManifestSerializer(system, SerializerId.Chat, All)
{
    public static readonly IReadOnlyList<MessageForm> All =
    [
        MessageForm.Of("chat-command/1", command => command.ToByteArray(), bytes => ChatCommand.Parser.ParseFrom(bytes)),
        MessageForm.Of("chat-reply/1", reply => reply.ToByteArray(), bytes => ChatReply.Parser.ParseFrom(bytes)),
    ];
}
