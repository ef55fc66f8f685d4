using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Vivim.Cli.Commands.Talking;
using Vivim.Devices.Crypto;
using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Mls;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using static Vivim.Tests.Social.Messaging.SampleCircle;

namespace Vivim.Tests.Social.Messaging;

/// <summary>What devices decode, validate and decrypt.</summary>
public sealed class MessageFormatTests
{
    private static readonly ByteString Key = ByteString.CopyFrom(new byte[Aead.KeySize]);

    [Theory]
    [InlineData(MessageType.Text, "", "", null)]
    [InlineData(MessageType.Image, "image/png", "", null)]
    [InlineData(MessageType.Video, "video/mp4", "", null)]
    [InlineData(MessageType.Audio, "audio/ogg", "", null)]
    [InlineData(MessageType.File, "image/png", "", null)]
    [InlineData(MessageType.ToolCall, "", "model", null)]
    [InlineData(MessageType.ToolResult, "", "model", null)]
    [InlineData(MessageType.AiResponse, "", "model", null)]
    [InlineData(MessageType.System, "", "", "nobody may send")]
    [InlineData(MessageType.AiResponse, "", " ", "must name it")]
    [InlineData(MessageType.ToolCall, "", "", "must name it")]
    [InlineData(MessageType.Image, "text/html", "", "not of the message's type")]
    [InlineData(MessageType.File, "", "", "needs an attachment")]
    [InlineData(MessageType.Call, "", "", "only a call describes one")]
    [InlineData((MessageType)11, "", "", "does not know")]
    public void Each_type_has_its_rule(MessageType type, string mediaType, string ai, string? problem)
    {
        var refusal = Record.Exception(() => MessageRules.Validate(Sample(type, mediaType, ai), isByAgent: false));

        if (problem is null) Assert.Null(refusal);
        else Assert.Contains(problem, Assert.IsType<MalformedException>(refusal).Message);
    }

    [Fact]
    public void A_sender_can_neither_state_derived_fields_nor_pass_a_limit()
    {
        Action<SocialMessage>[] faults =
        [
            message => message.Sender = "somebody",
            message => message.Reactions.Add(new MessageReaction()),
            message => message.Content.Text = new string('é', (MessageRules.MaxTextBytes / 2) + 1),
            message => message.ReplyTo = "1234",
            message => message.Metadata = new Struct { Fields = { ["a"] = new Value() } },
            message => message.Metadata = new Struct { Fields = { ["a"] = Value.ForString(new string('x', 9_000)) } },
        ];
        Assert.All(faults, fault =>
        {
            var sent = Sample(MessageType.Text, "", "");
            fault(sent.Message);
            Assert.Throws<MalformedException>(() => MessageRules.Validate(sent, isByAgent: false));
        });
    }

    [SeededProperty(500)]
    public void A_mutated_event_is_refused_or_can_be_shown(int seed)
    {
        var bytes = Mutation.Of(Sample(MessageType.ToolCall, "image/png", "model").ToByteArray(), new Random(seed));
        var failure = Record.Exception(() =>
        {
            var sent = CircleFields.Parse(MessageEvent.Parser, bytes);
            MessageRules.Validate(sent, isByAgent: false);
            if (sent.Message is not null) MessageOutput.ToJson(sent.Message);
        });
        Assert.True(failure is null or MalformedException, $"{failure}");
    }

    [SeededProperty(300)]
    public void A_mutated_entry_is_refused_and_its_signer_cannot_crash_a_roster(int seed)
    {
        var random = new Random(seed);
        var circle = new SampleCircle(CircleKind.Public);
        var change = new RosterChange
        {
            Action = (RosterAction)random.Next(4, 6),
            Persons = { $"{Bob.Did}" },
            Role = CircleRole.Admin,
        };
        var signed = (seed % 2 == 0 ? circle.Creation : circle.Sign(Alice, new EntryBody { Change = change })).Message;
        var mutated = new SignedEntry(signed)
        {
            Body = ByteString.CopyFrom(Mutation.Of(signed.Body.ToByteArray(), random)),
        };

        if (mutated.Body != signed.Body) Assert.Throws<MalformedException>(() => CircleEntry.Verify(mutated, ChainId));
        var failure = Record.Exception(
            () => RosterCore.Apply(seed % 2 == 0 ? null : circle.Roster, CircleEntry.Decode(mutated)));
        Assert.True(failure is null or MalformedException or CallRefusedException, $"{failure}");
    }

    [SeededProperty]
    public void A_sealed_box_gives_its_text_or_nothing(int seed)
    {
        var entry = new EntryBody { Circle = "circle", Sender = "alice" };
        OpeningKey[] keys = [new(EdwardsKeys.ToX25519PublicKey(Bob.Key.PublicKey.Bytes), Bob.Key.DeriveAgreementKey())];
        var box = Boxes.Seal(entry.Circle, entry.Sender, "text"u8, [new byte[32], keys[0].PublicKey]);
        Assert.Equal("text"u8.ToArray(), Boxes.Open(entry, box, keys));
        Assert.Throws<MlsException>(() => Boxes.Open(new EntryBody(entry) { Sender = "eve" }, box, keys));

        byte[]? opened = null;
        var bytes = Mutation.Of(box.ToByteArray(), new Random(seed));
        var failure = Record.Exception(() => opened = Boxes.Open(entry, CircleFields.Parse(SealedBox.Parser, bytes), keys));
        Assert.True(failure is null or MalformedException or MlsException, $"{failure}");
        Assert.True(opened is null || opened.AsSpan().SequenceEqual("text"u8));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(FileCipher.ChunkSize)]
    [InlineData((2 * FileCipher.ChunkSize) + 1)]
    public void A_file_decrypts_only_whole_and_in_order(int size)
    {
        const int Chunk = FileCipher.ChunkSize + Aead.TagSize;
        var plain = new byte[size];
        new Random(size).NextBytes(plain);
        using var encrypted = new MemoryStream();
        Assert.Equal(size, FileCipher.Encrypt(Key.Span, new MemoryStream(plain), encrypted));
        var bytes = encrypted.ToArray();

        Assert.Equal(plain, Decrypt(bytes));
        Assert.Throws<MalformedException>(() => Decrypt(bytes[..(bytes.Length / Chunk * Chunk)]));
        Assert.Throws<MalformedException>(() => Decrypt([.. bytes, 0]));
        if (bytes.Chunk(Chunk).ToList() is [var first, var second, var last])
        {
            Assert.Throws<MalformedException>(() => Decrypt([.. second, .. first, .. last]));
        }

        static byte[] Decrypt(byte[] ciphertext)
        {
            using var target = new MemoryStream();
            FileCipher.Decrypt(Key.Span, new MemoryStream(ciphertext), target);
            return target.ToArray();
        }
    }

    [SeededProperty(20)]
    public async Task Events_give_one_message_in_any_order_and_only_its_sender_changes_it(int seed)
    {
        using var folder = new TemporaryFolder();
        using var store = await DeviceStore.OpenAsync(folder.PathOf("store.db"), default);
        var sequence = 0UL;
        var kept = Row("alice", Sample(MessageType.Text, "", ""));
        var gone = Row("alice", Sample(MessageType.Image, "image/png", ""));
        EventRow[] rows =
        [
            kept, gone, Row("alice", new() { Edit = new() { Target = kept.Record.Id, Text = "edited" } }),
            Row("eve", new() { Edit = new() { Target = kept.Record.Id, Text = "forged" } }),
            Row("eve", new() { Delete = new() { Target = kept.Record.Id } }),
            Row("eve", new() { React = new() { Target = kept.Record.Id, Emoji = "a" } }),
            Row("eve", new() { React = new() { Target = kept.Record.Id, Emoji = "b" } }),
            Row("alice", new() { Edit = new() { Target = gone.Record.Id, Text = "edited" } }),
            Row("alice", new() { Delete = new() { Target = gone.Record.Id } }),
        ];
        EventRow[] arriving = [.. rows, .. rows.Select(row => row with { Stage = EventStage.Archived })];
        new Random(seed).Shuffle(arriving);
        foreach (var row in arriving) store.Stage(sql => EventTable.Add(sql, row));
        store.Commit();

        Assert.Equal(("edited", "b"), (View(kept).Content.Text, Assert.Single(View(kept).Reactions).Emoji));
        Assert.Equal((true, "", 0), (View(gone).IsDeleted, View(gone).Content.Text, View(gone).Attachments.Count));
        Assert.Empty(store.Read(sql => EventTable.Find(sql, rows[^2].Record.Id))!.Event.Edit.Text);

        SocialMessage View(EventRow row) =>
            store.Read(sql => MessageView.Read(sql, EventTable.Find(sql, row.Record.Id)!, "bob"));

        EventRow Row(string sender, MessageEvent sent)
        {
            var bytes = new MessageEvent(sent) { Sender = sender }.ToByteString();
            return new(
                new() { Id = $"{Hash256.Of(bytes.Span)}", Event = bytes, Sequence = ++sequence }, EventStage.Delivered);
        }
    }

    private static MessageEvent Sample(MessageType type, string mediaType, string ai)
    {
        var message = new SocialMessage
        {
            Type = type,
            Content = new() { Text = "text", Ai = ai },
            Metadata = Struct.Parser.ParseJson("""{"a": [1, {"b": null}]}"""),
        };
        if (type is MessageType.ToolCall or MessageType.ToolResult)
        {
            message.Content.Tool = new() { CallId = "1", Name = "tool", Json = "{}" };
        }

        var file = new MessageAttachment { Cid = $"{Cid.Of(CidCodec.Raw, [])}", Key = Key, MediaType = mediaType };
        if (mediaType.Length > 0) message.Attachments.Add(file);
        return new MessageEvent { Message = message, TimestampMs = 1 };
    }
}
