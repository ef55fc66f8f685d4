using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Agents.Assistants;
using Vivim.Chain.Queries;
using Vivim.Chats.Answers;
using Vivim.Chats.Calls;
using Vivim.Chats.Entities;
using Vivim.Chats.Settings;
using Vivim.Chats.Tables;
using Vivim.Messaging.Calls;
using Vivim.Social.Content;
using Vivim.Storage.Tables;

namespace Vivim.Chats;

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
        Files = [ChatData.File, ChatData.Export.File],
        SharedSchemas = [ChatData.SharedSchema],
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => ChatSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var limits = ChatSettings.From(node.Settings);

        yield return NodeStage.Stores;
        var database = Open(node);
        var isShared = database is SharedDatabase;
        if (!isShared) node.Databases.Add(node.Folder.PathOf(ChatData.File));
        var store = node.Own(new TableStore("chat", database, isShared ? database : Open(node)));
        // A backup reads for long, and must not hold the connection of the threads.
        node.Backup.Include(ChatData.Export, isShared ? database : Open(node));

        yield return NodeStage.Sync;
        node.ImportRestored(ChatData.Export, database);

        // The entities need the models, which the agents offer in this stage.
        yield return NodeStage.Workers;
        await Serve(node, limits, store);
    }

    private static SqlDatabase Open(PartContext node) => node.Own<SqlDatabase>(
        node.Database is DatabaseSettings.PostgreSql shared
            ? new SharedDatabase(shared.ConnectionString, ChatData.SharedSchema)
            : new ChatFile(node.Folder.PathOf(ChatData.File)));

    private static async Task Serve(PartContext node, ChatLimits limits, TableStore store)
    {
        var offers = node.Offers;
        var chain = offers.Require<IChain>();
        limits.Config.MessageOptions = offers.Require<IMessaging>().Options;

        var region = new ChatRegion(node.System);
        var models = new MeteredModels(offers.Require<IAssistantModels>(), region, limits);
        var tools = new ChatTools(offers.Require<IAssistantTools>(), limits.Config.ToolOptions);
        var runner = new AnswerRunner(region, store, models, tools, node.Clock, node.Loggers.CreateLogger<ChatPart>());
        await region.Start(owner => new ChatActor(owner, store, limits, runner, node.Clock));

        var threads = offers.Add(new ThreadReader(region, store, node.Clock));
        var disk = node.Database is DatabaseSettings.PostgreSql ? null : offers.Require<IDiskRoom>();
        offers.Add(new NodeChat(region, threads, models, tools, limits, chain, disk));
        offers.Add(new Consultant(region, models));
    }
}
