using Vivim.Client;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>A node with fast blocks and a small quota, and a client of it.</summary>
public sealed class BusyNode : IAsyncLifetime
{
    /// <summary>Actions of one sender in a window of 8 heights.</summary>
    public const int Quota = 12;

    private readonly TemporaryFolder folder = new();

    internal InnerGateway Gateway { get; private set; } = null!;

    internal VivimClient Client { get; private set; } = null!;

    internal GenesisFile Genesis { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"),
            [],
            ("genesis.block-interval", "250ms"), ("genesis.empty-block-interval", "250ms"), ("genesis.quota-actions", $"{Quota}"),
            ("genesis.quota-window-heights", "8"), ("feeds.patience", "10s"));
        Client = VivimClient.Connect(Gateway.Grpc, patience: TimeSpan.FromMinutes(2));
        Genesis = await Client.GetGenesisAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Gateway.DisposeAsync();
        folder.Dispose();
    }

    internal async Task<Vivim.Client.Person[]> RegisterAsync(int count)
    {
        var people = Enumerable.Range(0, count).Select(_ => Client.As(SigningKey.Generate())).ToArray();
        await Task.WhenAll(people.Select(person => person.RegisterAsync()));
        return people;
    }
}
