using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Sync.Ranges;

namespace Vivim.Sync.Sessions;

/// <summary>Builds and checks the five messages of sync.proto.</summary>
public static class SyncMessages
{
    /// <summary>The version of the messages that this release speaks.</summary>
    public const uint Version = 1;

    /// <summary>Describes a set without a vector clock.</summary>
    public static StateExchange DescribeSet(Hash256 digest, long count) =>
        new() { Digest = ByteString.CopyFrom(digest.Bytes), Count = (ulong)count };

    /// <summary>Builds a <c>head</c>.</summary>
    public static SyncPacket Head(StateExchange state) => new() { Version = Version, Head = state };

    /// <summary>Builds a <c>have</c>.</summary>
    public static SyncPacket Have(byte[] frame) =>
        new() { Version = Version, Have = new SyncHave { Frame = ByteString.CopyFrom(frame) } };

    /// <summary>Builds a <c>want</c>.</summary>
    public static SyncPacket Want(GetChangesRequest request) => new() { Version = Version, Want = request };

    /// <summary>Builds a <c>get</c>.</summary>
    public static SyncPacket Get(IEnumerable<Hash256> ids) =>
        new() { Version = Version, Get = new SyncGet { Cids = { ids.Select(ToCid) } } };

    /// <summary>Builds an <c>object</c> with operations.</summary>
    public static SyncPacket Object(ChangeSet changes) =>
        new() { Version = Version, Object = new SyncObject { Changes = changes } };

    /// <summary>Names an item.</summary>
    public static string ToCid(Hash256 id) => new Cid(CidCodec.Raw, id).ToString();

    /// <summary>Reads an item's name.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static Hash256 ParseCid(string text) => Cid.TryParse(text, out var cid) && cid.Codec == CidCodec.Raw
        ? cid.Digest
        : throw ErrorReason.InvalidArgument.Because("an item is named by a raw CID, which begins with bafk");

    /// <summary>Reads the ids of a <c>get</c>.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static List<Hash256> ParseIds(SyncGet get, int maxCount) => get.Cids.Count <= maxCount
        ? [.. get.Cids.Select(ParseCid).Distinct()]
        : throw ErrorReason.InvalidArgument.Because($"get names at most {maxCount} items");

    /// <summary>Answers a <c>have</c>.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static SyncPacket AnswerHave(RangeSet set, SyncHave have)
    {
        try
        {
            return Have(NegentropyCore.Answer(set, have.Frame.Span));
        }
        catch (MalformedException e)
        {
            throw ErrorReason.InvalidArgument.Because($"the frame of have is invalid: {e.Message}");
        }
    }

    /// <summary>Checks that this release understands a message.</summary>
    /// <exception cref="CallRefusedException">SYNC_UNSUPPORTED.</exception>
    public static void RequireSupported(SyncPacket message)
    {
        if (message.Version != Version)
        {
            throw ErrorReason.SyncUnsupported.Because($"this replica speaks version {Version}, not {message.Version}");
        }

        if (message.TypeCase == SyncPacket.TypeOneofCase.None)
        {
            throw ErrorReason.SyncUnsupported.Because("the message is none of head, have, want, get and object");
        }
    }
}
