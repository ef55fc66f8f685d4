using System.Net;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;
using Vivim.Gateway.Init;
using Vivim.Protocol.V1;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Gateway;

/// <summary>
/// Five operators join by one bootstrap peer, with a degree of two. Two are behind symmetric NATs, so no punched hole
/// outlives a relay, and one is a cluster. The bootstrap peer and the validator relay.
/// </summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class FiveOperatorTests : IAsyncLifetime
{
    private readonly NatLab lab = new();
    private readonly TemporaryFolder folder = new();
    private readonly Dictionary<NatNode, Uri> sites = [];
    private readonly List<Resident> people = [];
    private PostgresServer? database;

    public async ValueTask InitializeAsync()
    {
        Need.Namespaces();
        await lab.Up("symmetric");
    }

    public async ValueTask DisposeAsync()
    {
        people.ForEach(person => person.Dispose());
        await lab.DisposeAsync();
        if (database is not null) await database.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task Every_pair_exchanges_posts_pictures_and_messages_also_after_a_relay_has_died()
    {
        var validator = lab.Prepare("public2");
        var bootstrap = lab.Start("public1", "relay.serve = true");
        var joining = $"bootstrap = \"/ip4/11.0.0.1/tcp/4001/p2p/{bootstrap.Id}\", discovery.degree = 2";
        NatNode[] operators =
        [
            Start(lab.Prepare("home1"), joining),
            Start(lab.Prepare("home2"), $"{joining}, listen = \"\""),
            Start(validator, $"{joining}, relay.serve = true"),
            Start(lab.Prepare("public3"), joining),
            await StartCluster("public4", joining),
        ];
        foreach (var node in sites.Keys) await AwaitNetwork(node, _ => true);
        foreach (var home in operators[..2]) await AwaitNetwork(home, relays => relays == 2);
        try
        {
            people.AddRange(await Task.WhenAll(operators.Select(node => Resident.Register(node.Grpc!, sites[node], folder))));
            await Resident.AwaitSameChain([.. people]);
            var circle = await people[0].Device.CreateCircle(CircleKind.Private);
            await people[0].Device.Change(circle, RosterAction.Invite, [.. people.Skip(1).Select(one => one.Device)]);
            foreach (var invited in people.Skip(1)) await invited.Join(circle);

            await Exchange("first", circle);
            await lab.Kill(bootstrap);
            await Exchange("second", circle);
        }
        catch (Exception e)
        {
            throw await lab.Explain(e);
        }
    }

    private async Task Exchange(string round, string circle)
    {
        foreach (var (number, sender) in people.Index())
        {
            var text = $"{round} from operator{number}";
            var others = people.Except([sender]).ToList();
            foreach (var reader in others) await sender.Send(reader.Name, text);
            var file = await sender.Device.SendFile(circle, text, [(byte)number]);
            var post = await sender.Post(text);
            await Eventually.Async(async () => (await sender.Device.Sync()).Warnings.Count == 0);
            foreach (var reader in others)
            {
                await reader.Receives(sender.Name, text);
                await reader.Receives(circle, text);
                await reader.Finds(post);
                Assert.Equal(HttpStatusCode.OK, await reader.View(post));
                using var copy = new MemoryStream();
                await reader.Device.Device.Attachments.DownloadAsync(file, copy, default);
                Assert.Equal([(byte)number], copy.ToArray());
            }
        }
    }

    private async Task AwaitNetwork(NatNode node, Func<int, bool> hasRelays) => await lab.Await(
        node,
        ["net", "doctor"],
        doctor => hasRelays(doctor.GetProperty("network").GetProperty("circuitAddresses").GetArrayLength()));

    private NatNode Start(NatNode node, string peers)
    {
        var http = lab.Expose(node.Host, FreePort.Next());
        var grpc = lab.Expose(node.Host, FreePort.Next());
        var settings = $"http.port = {http.Port}, grpc.port = {grpc.Port}, limits.calls-per-second = 10000\n{node.Settings}";
        var started = lab.Start(node with { Settings = settings, Grpc = grpc }, peers);
        sites[started] = http;
        return started;
    }

    /// <returns>The second member.</returns>
    private async Task<NatNode> StartCluster(string host, string peers)
    {
        await SystemProgram.RunAsync(["chmod", "a+x", folder.PathOf("")]);
        database = await PostgresServer.CreateAsync(
            Directory.CreateDirectory(folder.PathOf("database")).FullName, ["127.0.0.1"], default);
        lab.Share(host, database.Port);
        var network = lab.Prepare(host).Folder;
        (string Key, string Value)[] shared =
        [
            ("network", network), ("cluster.seed-nodes", "127.0.0.1:5001"), ("database.provider", "postgresql"),
            ("database.host", "127.0.0.1"), ("database.port", $"{database.Port}"),
            ("database.password-file", database.PasswordFile),
        ];
        await NetworkInit.Run(TestSettings.Of(shared), TestSettings.Parts, TimeProvider.System, default);
        StartMember(1);
        return StartMember(2);

        NatNode StartMember(int number)
        {
            var settings = string.Concat(shared.Select(one => $"{one.Key} = \"{one.Value}\", "))
                + $"cluster.name = member{number}, cluster.port = 500{number}";
            var member = lab.Prepare(host) with { Network = network, Settings = settings };
            return Start(member, $"{peers}, listen = \"/ip4/0.0.0.0/tcp/400{number}\"");
        }
    }
}
