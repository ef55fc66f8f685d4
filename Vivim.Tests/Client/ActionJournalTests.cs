using Google.Protobuf;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Client;

public sealed class ActionJournalTests : IDisposable
{
    private const string ChainId = "journal";
    private const ulong Height = 2_000_000;

    private static readonly string Genesis = $"{Hash256.Of("genesis"u8)}";

    private readonly TemporaryFolder folder = new();
    private readonly SigningKey recovery = SigningKey.Generate();
    private readonly SigningKey key = SigningKey.Generate();
    private readonly List<string> warnings = [];
    private readonly ActionJournal journal;
    private readonly Did person;

    public ActionJournalTests()
    {
        journal = new ActionJournal(folder.PathOf("journal"), warnings.Add);
        person = Vivim.Client.Person.DidOf(recovery.PublicKey);
    }

    public void Dispose()
    {
        recovery.Dispose();
        key.Dispose();
        folder.Dispose();
    }

    [Fact]
    public void A_key_operation_can_be_sent_from_ten_days_back_to_a_month_ahead_without_its_signer()
    {
        var operation = SignOperation();
        journal.Keep(Genesis, operation, nowMs: 1, recovery, document: null);

        Assert.Equal(person, journal.Open(Genesis).FindPerson(key.PublicKey));
        var kept = Assert.Single(journal.Open(Genesis).List(person));
        Assert.Equal(operation.Envelope, SpareSignature.Choose(kept.Transaction, kept.Spares, new() { Height = Height - 10 }));
        for (var height = Height - 864_000; height < Height + 2_592_000; height += 34_567)
        {
            var envelope = SpareSignature.Choose(kept.Transaction, kept.Spares, new() { Height = height });
            Assert.True(envelope.SignatureVerifies(ChainId));
            var spare = Decode(envelope);
            Assert.InRange(spare.ExpiryHeight, height + 1, height + 10_001);
            Assert.Equal(operation.Nonce, spare.Nonce);
        }
    }

    [Fact]
    public void A_deletion_erases_the_text_and_an_approval_ends_a_removal()
    {
        var post = Hash256.Of("post"u8);
        var device = new Device(recovery.PublicKey, "phone", "app", [Permission.Post], 0);
        var files = new V1.PostCids { Document = $"{new SampleFile(9).Cid}" };
        Keep(new() { EditPost = new() { Post = ByteString.CopyFrom(post.Bytes), Files = files } }, [.. "a secret"u8]);
        Keep(new() { RemoveDevice = new() { Key = $"{Did.OfKey(device.Key)}" } });
        Assert.Equal(2, journal.Open(Genesis).List(person).Count);

        Keep(new() { DeletePost = new() { Post = ByteString.CopyFrom(post.Bytes) } });
        Keep(new() { AddDevice = new() { Device = device.ToMessage(), Consent = SignConsent(recovery) } });

        Assert.True(Assert.Single(journal.Open(Genesis).List(person)).Document.IsEmpty);
        Assert.Empty(journal.Open($"{Hash256.Of("another chain"u8)}").List(person));
    }

    [Fact]
    public void A_damaged_entry_and_an_unusable_folder_only_cause_warnings()
    {
        Keep(new() { DeleteAccount = new() });
        File.WriteAllText(Directory.GetFiles(folder.PathOf("journal"), "*", SearchOption.AllDirectories).Single(), "torn");
        File.WriteAllText(folder.PathOf("file"), "");

        Assert.Empty(journal.Open(Genesis).List(person));
        new ActionJournal(folder.PathOf("file"), warnings.Add).Keep(Genesis, SignOperation(), 1, signer: null, document: null);

        Assert.Collection(
            warnings,
            first => Assert.Contains("is damaged", first, StringComparison.Ordinal),
            second => Assert.Contains("cannot send it again", second, StringComparison.Ordinal));
    }

    private static Transaction Decode(TransactionEnvelope envelope) =>
        Transaction.TryDecode(envelope, out var transaction, out var refusal)
            ? transaction
            : throw new FormatException(refusal.Message);

    private static Transaction Sign(V1.TransactionBody body, Did sender, SigningKey signer)
    {
        body.ChainId = ChainId;
        body.Sender = $"{sender}";
        body.Nonce = 3;
        body.ExpiryHeight = Height + 1_000;
        return Decode(TransactionEnvelope.Sign(body, signer));
    }

    private ByteString SignConsent(SigningKey by) => ByteString.CopyFrom(KeyConsent.Sign(by, person, ChainId).Bytes);

    private void Keep(V1.TransactionBody action, byte[]? document = null) =>
        journal.Keep(Genesis, Sign(action, person, key), nowMs: 1, key, document);

    private Transaction SignOperation()
    {
        var operation = new V1.KeyOperation
        {
            Identity = $"{person}",
            PreviousKeys = ByteString.CopyFrom(new byte[Hash256.Size]),
            SigningKey = $"{Did.OfKey(key.PublicKey)}",
            RotationKeys = { $"{Did.OfKey(recovery.PublicKey)}" },
            Consent = SignConsent(key),
        };
        return Sign(new() { KeyOperation = operation }, Did.OfKey(recovery.PublicKey), recovery);
    }
}
