using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Moderation;
using Vivim.Agents.Reputation;
using Vivim.Agents.Runtime;
using Vivim.Chain.Queries;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Review;
using Vivim.Tests.Gateway;
using Member = Vivim.Client.Person;

namespace Vivim.Tests.Agents;

/// <summary>A real node with fast blocks, on which people post and follow while agents watch.</summary>
internal sealed class CommunityNode : IAsyncDisposable
{
    private readonly List<SigningKey> keys = [];

    private CommunityNode(InnerGateway gateway)
    {
        Gateway = gateway;
        Client = VivimClient.Connect(gateway.Grpc);
    }

    public InnerGateway Gateway { get; }

    public VivimClient Client { get; }

    public IChain Chain => Gateway.Node.Offers.Require<IChain>();

    public AgentOperator Agents => Client.OperateAgents(Gateway.OperatorKey);

    public static async Task<CommunityNode> StartAsync(
        TemporaryFolder folder, params (string Key, string Value)[] settings) =>
        new(await InnerGateway.StartAsync(folder.PathOf("data"), [], [("genesis.block-interval", "250ms"), .. settings]));

    /// <summary>Starts a node with a further part.</summary>
    public static async Task<CommunityNode> StartAsync(
        TemporaryFolder folder, Vivim.Gateway.Wing wing, params (string Key, string Value)[] settings) =>
        new(await InnerGateway.StartAsync(folder.PathOf("data"), [wing], [("genesis.block-interval", "250ms"), .. settings]));

    public static async Task<Hash256> PostAsync(Member author, string text) =>
        Hash256.FromHex((await author.PostAsync(new Draft(text))).TransactionId);

    public SigningKey CreateKey()
    {
        keys.Add(SigningKey.Generate());
        return keys[^1];
    }

    public async Task<Member> RegisterAsync(SigningKey? key = null)
    {
        var person = Client.As(key ?? CreateKey());
        await person.RegisterAsync();
        return person;
    }

    /// <summary>Creates a moderation behavior with other settings than the node's, which a test then drives.</summary>
    public ModerationBehavior CreateModeration(ModerationSettings settings)
    {
        var offers = Gateway.Node.Offers;
        return ModerationBehavior.Create(
            offers.Require<IChain>(),
            offers.Require<IPostIndex>(),
            offers.Require<IContentReview>(),
            offers.Require<ReputationQueries>(),
            offers.Require<AgentRuntime>().Store,
            settings,
            offers.Require<Embedder>(),
            TimeProvider.System);
    }

    public async Task<Did> StartAgentAsync(string name) =>
        Did.Parse((await Agents.StartAgentAsync(new() { Name = name })).Did);

    /// <summary>Whether a visitor sees a post in the public feed.</summary>
    public async Task<bool> IsShownAsync(Hash256 post)
    {
        var social = new Vivim.Protocol.V1.Social.SocialClient(Gateway.Channel);
        return (await social.ListPostsAsync(new() { Feed = FeedKind.Public })).Posts.Any(shown => shown.Id == $"{post}");
    }

    /// <summary>Waits for a decision whose task's id has a prefix.</summary>
    public async Task<Decision> AwaitDecisionAsync(string task, DecisionState state)
    {
        var listed = await Eventually.ValueAsync(
            () => Agents.ListDecisionsAsync(new()), all => all.Decisions.Any(Matches), all => $"no {task} is {state}: {all}");
        return listed.Decisions.First(Matches);

        bool Matches(Decision decision) =>
            decision.State == state && decision.Task.Id.StartsWith(task, StringComparison.Ordinal);
    }

    public async Task ApproveAsync(Decision decision)
    {
        await Agents.ApproveDecisionAsync(new() { Id = decision.Id, Digest = decision.Digest });
        await AwaitDecisionAsync(decision.Task.Id, DecisionState.Done);
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Gateway.DisposeAsync();
        keys.ForEach(key => key.Dispose());
    }
}
