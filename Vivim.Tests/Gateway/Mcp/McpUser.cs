using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Member = Vivim.Client.Person;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>A registered person who makes grants.</summary>
internal sealed record McpUser(VivimClient Client, SigningKey Key, Member Person)
{
    public static readonly string[] AllActs =
        ["create_post", "delete_post", "create_content", "follow", "send_friend_request"];

    public string Did => $"{Person.Did}";

    public GrantClient Grants => Client.Grants(Key);

    public static async Task<McpUser> Register(VivimClient client)
    {
        var key = SigningKey.Generate();
        var person = client.As(key);
        await person.RegisterAsync();
        return new McpUser(client, key, person);
    }

    public async Task<McpSession> Grant(CreateGrantRequest? request = null)
    {
        request ??= new();
        if (request.Name.Length == 0) request.Name = "laptop";
        var created = await Grants.CreateAsync(Person, request);
        return new McpSession(new Uri(created.Url), created.Token);
    }

    /// <summary>Grants all acts.</summary>
    public Task<McpSession> Grant(AutonomyLevel level) =>
        Grant(new CreateGrantRequest { Level = level, Tools = { AllActs } });

    public async Task<Hash256> Post(string text, Hash256? replyTo = null) =>
        Hash256.FromHex((await Person.PostAsync(new Draft(text), replyTo: replyTo)).TransactionId);

    /// <summary>Reads this person's posts by gRPC, as a visitor.</summary>
    public async Task<IReadOnlyList<FeedPost>> ListPosts() =>
        (await Client.PublicFeeds().ListAsync(FeedKind.Profile, Did)).Posts;

    public async Task Approve(long id) =>
        await Grants.ApproveAsync(id, (await Grants.GetDecisionAsync(id)).Decision.Digest);
}
