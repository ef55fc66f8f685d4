using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Actors.Parts;
using Vivim.Client;
using Vivim.Devices.Crypto;
using Vivim.Mls;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Social.Messaging;

/// <summary>One node that the tests of a class share, each with people of its own.</summary>
public sealed class MessageNode : IAsyncLifetime
{
    internal static readonly (string, string)[] Settings =
        [("genesis.block-interval", "250ms"), ("limits.calls-per-second", "10000")];

    private readonly List<TestDevice> devices = [];

    internal TemporaryFolder Folder { get; } = new();

    internal InnerGateway Gateway { get; private set; } = null!;

    internal VivimClient Client { get; private set; } = null!;

    internal string ChainId => Gateway.Node.Offers.Require<NetworkIdentity>().Genesis.ChainId;

    public async ValueTask InitializeAsync()
    {
        Gateway = await InnerGateway.StartAsync(Folder.PathOf("data"), [], Settings);
        Client = VivimClient.Connect(Gateway.Grpc);
    }

    public async ValueTask DisposeAsync()
    {
        devices.ForEach(device => device.Dispose());
        Client.Dispose();
        await Gateway.DisposeAsync();
        Folder.Dispose();
    }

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

    /// <summary>Makes a leaf's identity outside any store.</summary>
    internal LeafIdentity CreateIdentity(Did person, SigningKey key)
    {
        var seed = RandomNumberGenerator.GetBytes(SigningKey.SeedSize);
        using var leaf = new SigningKey(seed);
        return new LeafIdentity(LeafCredential.Issue(person, key, leaf.PublicKey.Bytes, ChainId), seed);
    }

    /// <summary>Signs an entry as a new installation of a person.</summary>
    internal SignedEntry Sign(TestDevice sender, Roster roster, EntryBody body, EntryPayload? payload = null)
    {
        body.Circle = roster.Circle;
        body.Sender = $"{sender.Did}";
        body.Installation = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(PublicKey.Size));
        body.Counter = 1;
        body.RosterHash = roster.Hash;
        return CircleEntry.Sign(body, payload, sender.Key, ChainId);
    }
}
