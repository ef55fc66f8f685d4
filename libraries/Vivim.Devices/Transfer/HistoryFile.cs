using Google.Protobuf;
using Vivim.Devices.Circles;
using Vivim.Devices.Crypto;
using Vivim.Devices.Keys;
using Vivim.Mls;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Transfer;

/// <summary>
/// A history as the file history.bin, for the same keys as the archive (docs/spec/export.md). It is signed, since anybody
/// could seal one of their own making to those keys.
/// </summary>
internal static class HistoryFile
{
    private const int BoxOffset = PublicKey.Size + Signature.Size;

    /// <summary>Encrypts a history to the person's rotation keys and all devices but an AI's.</summary>
    public static async Task<byte[]> SealAsync(
        DeviceSession session, ExportedHistory history, CancellationToken cancellation)
    {
        await session.Chain.LoadAsync([session.Self], cancellation);
        var self = session.Chain[session.Self];
        var recipients = self.Keys.Where(one => !one.Value.IsAgent).Select(one => one.Key)
            .Union(self.Identity.Identity?.RotationKeys ?? [])
            .Select(KeyDirectory.Convert)
            .OfType<byte[]>();
        var box = Boxes.Seal(BuildContext(session), history.Encode(), recipients).ToByteArray();
        var key = session.Options.Key;
        return [.. key.PublicKey.Bytes, .. key.Sign(Frame(session, box)).Bytes, .. box];
    }

    /// <summary>Verifies and decrypts a history.</summary>
    /// <param name="recoveryKey">Needed if this device's key is newer than the file.</param>
    /// <returns>Null if the file is the person's, and sealed to neither key.</returns>
    /// <exception cref="MalformedException">The file is damaged, or not the person's.</exception>
    public static async Task<ExportedHistory?> OpenAsync(
        DeviceSession session, byte[] file, SigningKey? recoveryKey, CancellationToken cancellation)
    {
        var signer = await VerifyAsync(session, file, cancellation);
        session.Installation.BorrowedKey = recoveryKey;
        var box = CircleFields.Parse(SealedBox.Parser, file.AsSpan(BoxOffset));
        try
        {
            if (Boxes.Open(BuildContext(session), box, session.Installation.ListOpeningKeys()) is not { } json) return null;
            var history = ExportedHistory.Decode(json);
            foreach (var record in history.Events) record.IsByFormerKey |= signer.IsFormer;
            return history;
        }
        catch (MlsException e)
        {
            throw new MalformedException(e.Message);
        }
    }

    private static async Task<KeyStanding> VerifyAsync(DeviceSession session, byte[] file, CancellationToken cancellation)
    {
        if (file.Length < BoxOffset) throw new MalformedException("it is cut short");
        var key = new PublicKey(file.AsSpan(0, PublicKey.Size));
        var signature = new Signature(file.AsSpan(PublicKey.Size, Signature.Size));
        if (!key.Verifies(Frame(session, file.AsSpan(BoxOffset)), signature))
        {
            throw new MalformedException("its signature does not verify");
        }

        await session.Chain.LoadAsync([session.Self], cancellation);
        var standing = session.Chain[session.Self].Keys.TryGetValue(key, out var present)
            ? present
            : await session.Node.ProveFormerKeyAsync(session.Options.Person, key, cancellation);
        return standing is { IsAgent: false } own ? own : throw new MalformedException("none of your devices has signed it");
    }

    private static byte[] Frame(DeviceSession session, ReadOnlySpan<byte> box) =>
        SigningDomain.HistoryExport.Frame(session.ChainId, Hash256.Of(box).Bytes);

    private static byte[] BuildContext(DeviceSession session) =>
        new CanonicalWriter().Text(SigningDomain.HistoryExport.Name).Text(session.Self).ToArray();
}
