using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Assistants.Answers;
using Vivim.Agents.Assistants.Calls;
using Vivim.Agents.Assistants.Entities;
using Vivim.Agents.Assistants.Settings;
using Vivim.Agents.Assistants.Tables;
using Vivim.Agents.SocialTools;
using Vivim.Chain.Queries;
using Vivim.Social.Messaging.Calls;

namespace Vivim.Agents.Assistants;

/// <summary>
/// People's assistants, as a part of a node (docs/spec/chat.md). It offers <see cref="NodeChat"/>,
/// <see cref="ThreadReader"/> and <see cref="Consultant"/>.
/// </summary>
public sealed class ChatPart : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("chat")
    {
        Serializer = (typeof(ChatSerializer), ChatSerializer.All),
        Regions = [ChatActor.Region],
        Tables = ChatData.Tables,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => ChatSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var limits = ChatSettings.From(node.Settings);

        yield return NodeStage.Stores;
        var store = node.Tables.Open(ChatData.Tables);
        var total = new TotalQuota("chat.total-bytes", "assistants' threads", limits.TotalBytes);
        node.Holdings.AddTotal(total, store, ChatData.Sizes);
        node.Holdings.AddOwners(store, ChatData.Owners);
        node.Holdings.AddEraser(store, ChatData.Erasure);

        // The entities need the assistant, which the AI part offers in this stage.
        yield return NodeStage.Workers;
        await Serve(node, limits, store, total);
    }

    private static async Task Serve(PartContext node, ChatLimits limits, TableStore store, TotalQuota total)
    {
        var offers = node.Offers;
        var chain = offers.Require<IChain>();
        limits.Config.MessageOptions = offers.Require<IMessaging>().Options;

        var region = new ChatRegion(node.System);
        var workers = offers.Require<IAiWorkers>();
        var assistant = offers.Require<IAssistant>();
        assistant.DeclareBudget(limits.Config.AiOptions, limits.TotalDailyMicros);

        // The keys' ledger enforces this total, so it is only shown.
        var budget = new TotalQuota("chat.total-daily-budget", "today's answers", limits.TotalDailyMicros);
        node.Holdings.Totals.Add(new CountedTotal(budget, step => assistant.ReadSpent(step.Cancellation)));
        var tools = new ChatTools(
            offers.Require<IAssistantTools>(), offers.Require<IAssistantServerTools>(), limits.Config.ToolOptions, workers);
        var turns = workers.Define<V1.AnswerJob, V1.MessageRecord>(
            AiWorkerType.Assistant,
            "chat",
            (job, _, cancellation) => new AnswerTurn(job, region, assistant, tools).Write(store, limits, cancellation));
        var runner = new AnswerRunner(region, turns, node.Loggers.CreateLogger<ChatPart>());
        await region.Start(owner => new ChatActor(owner, store, limits, runner, node.Clock));

        var threads = offers.Add(new ThreadReader(region, store, node.Clock));
        var disk = node.Database is DatabaseSettings.PostgreSql ? null : node.Disk;
        offers.Add(new NodeChat(region, threads, assistant, tools, limits, chain, disk) { Total = total });
        offers.Add(new Consultant(region, assistant, workers, limits));
    }
}
