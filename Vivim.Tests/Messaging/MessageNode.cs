using Vivim.Client;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Messaging;

/// <summary>One node that the tests of a class share, each with people of its own.</summary>
public sealed class MessageNode : IAsyncLifetime, IDisposable
{
    internal static readonly (string, string)[] Settings =
        [("genesis.block-interval", "250ms"), ("limits.calls-per-second", "10000")];

    private readonly List<TestDevice> devices = [];

    internal TemporaryFolder Folder { get; } = new();

    internal InnerGateway Gateway { get; private set; } = null!;

    internal VivimClient Client { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Gateway = await InnerGateway.StartAsync(Folder.PathOf("data"), [], Settings);
        Client = VivimClient.Connect(Gateway.Grpc);
    }

    public async Task DisposeAsync()
    {
        devices.ForEach(device => device.Dispose());
        Client.Dispose();
        await Gateway.DisposeAsync();
    }

    public void Dispose() => Folder.Dispose();

    /// <summary>Registers a person who has never opened their messages.</summary>
    internal async Task<TestDevice> Register()
    {
        var device = await TestDevice.Register(Client, Folder);
        lock (devices) devices.Add(device);
        return device;
    }

    /// <summary>Registers a person whose key package is published.</summary>
    internal async Task<TestDevice> Install()
    {
        var device = await Register();
        await device.Sync();
        return device;
    }
}
