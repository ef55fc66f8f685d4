using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;

namespace Vivim.Benchmarks.Comparison;

/// <summary>
/// Bluesky's PDS and AppView from npm, with PostgreSQL. Every call goes to the PDS, which passes reads on, as for the
/// official app. A post is its URI and its CID, with a space between them.
/// </summary>
internal sealed class BlueskySystem(PostgresServer database) : IComparedSystem
{
    private readonly ConcurrentDictionary<int, User> users = new();
    private readonly List<LoggedProcess> servers = [];
    private readonly HttpClient control = new() { Timeout = TimeSpan.FromMinutes(10) };
    private readonly Dictionary<string, int> ports = ((string[])["pds", "plc", "appview", "bsync", "pdsControl", "appviewControl"])
        .ToDictionary(name => name, _ => FreePort.Next());

    public IReadOnlyList<int> Processes => [database.ProcessId, .. servers.Select(server => server.Id)];

    /// <summary>It is saturated at 32 already.</summary>
    public int Width => 128;

    /// <param name="packages">What install-bluesky.sh has made.</param>
    /// <exception cref="FaultsException">The machine has a network, to which these servers for tests would be open.</exception>
    public static async Task<BlueskySystem> Start(string packages, WorkFolder folder)
    {
        if (NetworkInterface.GetAllNetworkInterfaces().Any(card => card.OperationalStatus == OperationalStatus.Up
            && card.NetworkInterfaceType != NetworkInterfaceType.Loopback))
        {
            throw new FaultsException("Bluesky's servers listen on every address: run this with only loopback, as docs/benchmarks.md shows");
        }

        var system = new BlueskySystem(await PostgresServer.CreateAsync(folder.Folder("postgres"), ["127.0.0.1"], default));
        try
        {
            await system.StartServers(packages, folder);
            return system;
        }
        catch
        {
            await system.DisposeAsync();
            throw;
        }
    }

    public async Task Register(int account)
    {
        var handler = new SocketsHttpHandler { ConnectCallback = (to, token) => Connect(account, to.DnsEndPoint.Port, token) };
        var http = new HttpClient(handler) { BaseAddress = new Uri($"http://127.0.0.1:{ports["pds"]}/xrpc/") };
        var created = await Call(
            http,
            "com.atproto.server.createAccount",
            new { handle = $"person{account}.test", email = $"person{account}@test.com", password = "a password for a test" });
        http.DefaultRequestHeaders.Authorization = new("Bearer", (string)created["accessJwt"]!);
        users[account] = new User(http, (string)created["did"]!);
        await Create(account, new JsonObject { ["$type"] = "app.bsky.actor.profile", ["displayName"] = $"Person {account}" }, "self");
    }

    public async Task<IReadOnlyList<string>> Seed(int account, IReadOnlyList<int> followees, IReadOnlyList<string> texts)
    {
        var records = followees.Select(other => CreateRecord("app.bsky.graph.follow", "subject", users[other].Did))
            .Concat(texts.Select(CreatePost));
        var writes = records.Select(record => new JsonObject
        {
            ["$type"] = "com.atproto.repo.applyWrites#create",
            ["collection"] = (string?)record["$type"],
            ["value"] = record,
        });
        var answer = await Call(users[account].Http, "com.atproto.repo.applyWrites", new { repo = users[account].Did, writes });
        return [.. answer["results"]!.AsArray().Skip(followees.Count).Select(result => NameRecord(result!))];
    }

    public async Task<string> Post(int account, string text) => NameRecord(await Create(account, CreatePost(text)));

    public Task Like(int account, string post) => Create(
        account,
        CreateRecord("app.bsky.feed.like", "subject", new JsonObject { ["uri"] = post.Split(' ')[0], ["cid"] = post.Split(' ')[1] }));

    public async Task<IReadOnlyList<string>> ReadHome(int account, int size)
    {
        var page = await Call(users[account].Http, $"app.bsky.feed.getTimeline?limit={size}");
        return [.. page["feed"]!.AsArray().Select(item => (string)item!["post"]!["record"]!["text"]!)];
    }

    public async Task<(string Text, bool IsLiked)> Read(int account, string post)
    {
        var page = await Call(users[account].Http, $"app.bsky.feed.getPosts?uris={post.Split(' ')[0]}");
        var found = page["posts"]!.AsArray().FirstOrDefault();
        return ((string?)found?["record"]?["text"] ?? "", found?["viewer"]?["like"] is not null);
    }

    public async Task Settle() => await Command("appview", "awaitIndexed", await Command("pds", "lastSequence"));

    /// <summary>Gives the planner the statistics that autovacuum would gather within a minute.</summary>
    public Task Optimize() => database.QueryAsync("VACUUM ANALYZE", CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        foreach (var user in users.Values) user.Http.Dispose();
        control.Dispose();
        foreach (var server in servers)
        {
            await server.KillAsync();
            server.Dispose();
        }

        await database.DisposeAsync();
    }

    private static string NameRecord(JsonNode created) => $"{created["uri"]} {created["cid"]}";

    private static JsonObject CreateRecord(string type, string field, JsonNode value) =>
        new() { ["$type"] = type, [field] = value, ["createdAt"] = DateTime.UtcNow.ToString("yyyy-MM-ddTHH:mm:ss.fffZ") };

    private static JsonObject CreatePost(string text)
    {
        var post = CreateRecord("app.bsky.feed.post", "text", text);
        post["langs"] = new JsonArray("en");
        return post;
    }

    private static async ValueTask<Stream> Connect(int account, int port, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Bind(new IPEndPoint(IComparedSystem.GetAddress(account), 0));
        await socket.ConnectAsync(IPAddress.Loopback, port, cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static async Task<JsonNode> Call(HttpClient http, string method, object? body = null)
    {
        using var answer = await (body is null ? http.GetAsync(method) : http.PostAsJsonAsync(method, body));
        return answer.IsSuccessStatusCode
            ? (await answer.Content.ReadFromJsonAsync<JsonNode>())!
            : throw new FaultsException($"{method} has failed: {await answer.Content.ReadAsStringAsync()}");
    }

    private Task<JsonNode> Create(int account, JsonObject record, string? key = null)
    {
        var request = new JsonObject { ["repo"] = users[account].Did, ["collection"] = (string?)record["$type"], ["record"] = record };
        if (key is not null) request["rkey"] = key;
        return Call(users[account].Http, "com.atproto.repo.createRecord", request);
    }

    private async Task<JsonNode?> Command(string server, string name, object? argument = null) =>
        (await Call(control, $"http://127.0.0.1:{ports[$"{server}Control"]}/{name}", new { argument }))["result"];

    private async Task StartServers(string packages, WorkFolder folder)
    {
        var password = await File.ReadAllTextAsync(database.PasswordFile);
        var environment = new Dictionary<string, string>
        {
            ["NODE_ENV"] = "production",
            ["TMPDIR"] = folder.Folder("bluesky"),
            ["PORTS"] = System.Text.Json.JsonSerializer.Serialize(ports),
            ["DATABASE"] = $"postgresql://{PostgresServer.User}:{password}@127.0.0.1:{database.Port}/{PostgresServer.Database}",
        };
        foreach (var name in (string[])["pds", "appview"])
        {
            string[] command = [Path.Combine(packages, "node/bin/node"), Path.Combine(packages, "bsky/bluesky-server.mjs"), name];
            servers.Add(LoggedProcess.Start(command, folder.PathOf($"{name}.log"), environment));
        }

        foreach (var server in servers)
        {
            await Wait.UntilAsync(
                () => Task.FromResult(server.LastLines().Contains("listening", StringComparison.Ordinal)),
                TimeSpan.FromMinutes(2),
                $"the server of {server.Log} listens",
                CancellationToken.None);
        }

        await Command("pds", "startPlc");
        var appviewDid = await Command("appview", "startAppview");
        await Command("pds", "startPds", new { appviewDid, folder = folder.Folder("pds") });
        await Command("appview", "subscribe");
    }

    private sealed record User(HttpClient Http, string Did);
}
