using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Client;

/// <summary>One transaction of an <see cref="ActionJournal"/>.</summary>
/// <param name="Name">Its subject. An entry replaces that of the same name, so a post's deletion erases its text.</param>
/// <param name="TimeMs">When it succeeded, by the device's clock.</param>
internal sealed record JournalEntry(string Name, long TimeMs, Transaction Transaction)
{
    /// <summary>More than any entry has.</summary>
    public const int MaxBytes = 1 << 20;

    /// <summary>The document of a post, an edit or a profile. Otherwise empty.</summary>
    public ReadOnlyMemory<byte> Document { get; init; }

    /// <summary>Only a key operation has some.</summary>
    public IReadOnlyList<SpareSignature> Spares { get; init; } = [];

    public Did Person => Transaction.Action is KeyOperationAction operation ? operation.Identity : Transaction.Sender;

    public static string NameDevice(PublicKey key) => $"device-{key}";

    /// <summary>Returns null for an action that the journal does not keep.</summary>
    public static JournalEntry? Create(Transaction transaction, long nowMs, SigningKey? signer, byte[]? document)
    {
        var name = transaction.Action switch
        {
            KeyOperationAction operation => $"keys-{operation.Keys.SigningKey}-{operation.Previous}",
            RemoveDeviceAction removal => NameDevice(removal.Key),
            DeleteAccountAction => $"account-{transaction.Envelope.Signer}",
            DeletePostAction deletion => $"post-{deletion.Post}",
            _ when document is null => null,
            PostAction => $"post-{transaction.Id}",
            EditPostAction edit => $"post-{edit.Post}",
            SetProfileAction => "profile",
            _ => null,
        };
        if (name is null) return null;

        var needsSpares = transaction.Action is KeyOperationAction && signer is not null;
        return new JournalEntry(name, nowMs, transaction)
        {
            Document = document,
            Spares = needsSpares ? SpareSignature.SignAll(transaction, signer!) : [],
        };
    }

    /// <exception cref="MalformedException">The bytes are no entry.</exception>
    public static JournalEntry FromBytes(string name, ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var timeMs = reader.I64();
        var transaction = Transaction.FromBytes(reader.Bytes(MaxBytes));
        var document = reader.Bytes(MaxBytes).ToArray();
        List<SpareSignature> spares = [];
        while (reader.Remaining > 0) spares.Add(new SpareSignature(reader.U64(), new Signature(reader.Raw(Signature.Size))));
        return new JournalEntry(name, timeMs, transaction) { Document = document, Spares = spares };
    }

    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter().I64(TimeMs).Bytes(Transaction.ToBytes()).Bytes(Document.Span);
        foreach (var spare in Spares) writer.U64(spare.Expiry).Raw(spare.Signature.Bytes);
        return writer.ToArray();
    }
}
