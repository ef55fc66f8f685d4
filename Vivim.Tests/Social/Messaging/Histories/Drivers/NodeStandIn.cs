using System.Text;
using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Content;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories.Drivers;

/// <summary>Answers a TypeScript device's encoded calls from the same stand-ins that a C# device calls directly.</summary>
internal sealed class NodeStandIn(
    HistoryPerson self, HistoryChain chain, HistoryChainClient chainClient, HistoryConnection connection)
{
    private readonly Dictionary<string, MemoryStream> uploads = [];

    public string Person => self.Id;

    public string ChainId => chain.ChainId;

    public async Task<NodeAnswer> Answer(string method, byte[] request) =>
        new(method == "Prove" ? ReadState(request) : (await Call(method, request)).ToByteArray(), chain.Height);

    private static T Parse<T>(byte[] request)
        where T : IMessage<T>, new() => new MessageParser<T>(() => new T()).ParseFrom(request);

    private static async Task<IMessage> Acknowledge(Task call)
    {
        await call;
        return new Google.Protobuf.WellKnownTypes.Empty();
    }

    private async Task<IMessage> Call(string method, byte[] request) => method switch
    {
        "GetMailbox" => await connection.ListMailboxAsync(Parse<V1.GetMailboxRequest>(request)),
        "AnswerContact" => await Acknowledge(connection.AnswerContactAsync(Parse<V1.AnswerContactRequest>(request))),
        "PublishKeyPackage" => await Acknowledge(connection.PublishKeyPackageAsync(Parse<V1.PublishKeyPackageRequest>(request))),
        "ListKeyPackages" => await connection.ListKeyPackagesAsync(Parse<V1.ListKeyPackagesRequest>(request)),
        "AppendEntry" => await connection.AppendEntryAsync(Parse<V1.AppendEntryRequest>(request)),
        "AppendAndRead" => await connection.AppendAndReadAsync(Parse<V1.AppendAndReadRequest>(request)),
        "AppendEntries" => await connection.AppendEntriesAsync(Parse<V1.AppendEntriesRequest>(request)),
        "RestoreEntries" => await connection.RestoreEntriesAsync(Parse<V1.RestoreEntriesRequest>(request)),
        "ReadEntries" => await connection.ReadEntriesAsync(Parse<V1.ReadEntriesRequest>(request)),
        "GetPublicCircle" => await connection.GetPublicCircleAsync(Parse<V1.GetPublicCircleRequest>(request).Circle),
        "GetStatus" => new V1.GetStatusResponse { Height = chain.Height },
        "BatchGetIdentities" => await chainClient.GetIdentitiesAsync(
            [.. Parse<V1.BatchGetIdentitiesRequest>(request).Dids.Select(Did.Parse)], default),
        "ListKeyOperations" => ListKeyOperations(Parse<V1.ListKeyOperationsRequest>(request)),
        "GetDeviceProof" => FindAddition(Parse<V1.GetDeviceProofRequest>(request)),
        "ListFriends" =>
            new V1.ListFriendsResponse { Profiles = { self.Friends.Select(one => new V1.PersonProfile { Did = one.Id }) } },
        "ListPreferences" => ListBlocks(),
        "SetPreference" => SetBlock(Parse<V1.Preference>(request)),
        "ClaimMailbox" => await Acknowledge(
            chainClient.SetEndpointsAsync([new(MailboxEndpoint.Type, Encoding.UTF8.GetString(request))], default)),
        "CreateUploadSession" => BeginUpload(Parse<V1.CreateUploadSessionRequest>(request)),
        "UploadChunk" => AddPart(Parse<V1.UploadChunkRequest>(request)),
        "CompleteUpload" => await CompleteUpload(Parse<V1.UploadSessionRequest>(request).SessionId),
        "AddPin" => await Acknowledge(connection.PinReceivedAsync(Cid.Parse(Parse<V1.AddPinRequest>(request).Cid), default)),
        "RemovePin" => await Acknowledge(Unpin(Parse<V1.RemovePinRequest>(request))),
        _ => throw new NotSupportedException($"no history answers {method}"),
    };

    private byte[]? ReadState(byte[] key)
    {
        foreach (var person in chain.Persons)
        {
            if (Is(StateKey.Identity(person.Did))) return chainClient.Prove(person).Identity!.ToBytes();
            if (Is(StateKey.Devices(person.Did))) return Device.ToState(person.Devices);
            if (Is(StateKey.Endpoints(person.Did))) return ServiceEndpoint.ToState(person.Endpoints);
            if (ListKeyLog(person).FirstOrDefault(one => Is(StateKey.KeyLog(person.Did, one.Number))) is { } logged)
            {
                return logged.ToBytes();
            }
        }

        return chain.ReadFriendship(key);

        bool Is(byte[] wanted) => key.AsSpan().SequenceEqual(wanted);
    }

    private static IEnumerable<KeyLogEntry> ListKeyLog(HistoryPerson person) => person.SigningKeys.Select((one, i) =>
        new KeyLogEntry((uint)i, (uint)Math.Max(i - 1, 0), 0, new(one.Key, [person.RecoveryKey.PublicKey]), 1, one.SinceMs));

    private V1.ListKeyOperationsResponse ListKeyOperations(V1.ListKeyOperationsRequest request) =>
        new() { Operations = { ListKeyLog(chain[request.Did]).Select(entry => entry.ToMessage()) } };

    /// <summary>Returns the transaction that has added a key, if that is late enough. The driver makes up its proof.</summary>
    private V1.GetDeviceProofResponse FindAddition(V1.GetDeviceProofRequest request)
    {
        var person = chain[request.Did];
        var added = person.AddedAt.Where(one => $"{Did.OfKey(one.Key)}" == request.Key);
        if (!added.Any(one => (long)one.Value >= request.SinceMs)) return new();
        var device = new V1.DeviceEntry { Key = request.Key, Purpose = Device.MessagesPurpose };
        var body = new V1.TransactionBody { Sender = person.Id, AddDevice = new() { Device = device } };
        return new() { Transaction = new() { Body = body.ToByteString() } };
    }

    private V1.ListPreferencesResponse ListBlocks() => new()
    {
        HasChanges = true,
        Preferences =
        {
            chainClient.ListBlockChanges().Select(change => new V1.Preference
            {
                Kind = V1.PreferenceKind.Block,
                Name = change.Key.Id,
                Value = self.Blocked.Contains(change.Key) ? "1" : "",
                ChangedMs = change.Value,
            }),
        },
    };

    private V1.SetPreferenceResponse SetBlock(V1.Preference block)
    {
        self.SetBlock(chain[block.Name], block.Value.Length > 0, block.ChangedMs);
        return new();
    }

    private V1.UploadSession BeginUpload(V1.CreateUploadSessionRequest request)
    {
        uploads[request.Key] = new MemoryStream();
        return new() { SessionId = request.Key };
    }

    private V1.ChunkReceipt AddPart(V1.UploadChunkRequest request)
    {
        uploads[request.SessionId].Write(request.Data.Span);
        return new();
    }

    private async Task<V1.ContentCid> CompleteUpload(string cid)
    {
        await connection.PutAsync(Cid.Parse(cid), uploads[cid], (_, _) => { }, default);
        return new() { Cid = cid };
    }

    private Task Unpin(V1.RemovePinRequest request) => request.IsReceived
        ? connection.UnpinReceivedAsync(Cid.Parse(request.Cid), default)
        : connection.UnpinAsync(Cid.Parse(request.Cid), default);
}
