using Vivim.Client;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Social.WebPush;

/// <summary>A node that lists one push service, and that the tests of a class share.</summary>
public sealed class PushNode : IAsyncLifetime
{
    private readonly List<TestDevice> devices = [];

    internal TemporaryFolder Folder { get; } = new();

    internal FakePushService Service { get; private set; } = null!;

    internal InnerGateway Gateway { get; private set; } = null!;

    internal VivimClient Client { get; private set; } = null!;

    internal (string, string)[] Settings => [.. MessageNode.Settings, ("web-push.services", Service.Origin)];

    public async ValueTask InitializeAsync()
    {
        Service = await FakePushService.StartAsync();
        Gateway = await InnerGateway.StartAsync(
            Folder.PathOf("data"), [], [.. Settings, ("peers.listen", "/ip4/127.0.0.1/tcp/0")]);
        Client = VivimClient.Connect(Gateway.Grpc);
    }

    public async ValueTask DisposeAsync()
    {
        devices.ForEach(device => device.Dispose());
        Client.Dispose();
        await Gateway.DisposeAsync();
        await Service.DisposeAsync();
        Folder.Dispose();
    }

    internal static Task Prefer(TestDevice device, PreferenceKind kind, string name, string value) =>
        device.Client.Feeds(device.Key).PreferAsync(kind, name, value);

    internal async Task<TestDevice> Register()
    {
        devices.Add(await TestDevice.Register(Client, Folder));
        return devices[^1];
    }

    /// <summary>Registers somebody to whom a person has written, and who is thus no stranger.</summary>
    internal async Task<TestDevice> Meet(TestDevice person)
    {
        var other = await Register();
        await person.Send(other, "hello");
        return other;
    }

    internal async Task<TestBrowser> Subscribe(TestDevice device, Uri? node = null)
    {
        var browser = new TestBrowser(Service, device.Key, (await Client.GetStatusAsync()).ChainId);
        Assert.False((await browser.Subscribe(node ?? Gateway.Grpc)).IsGone);
        return browser;
    }
}
