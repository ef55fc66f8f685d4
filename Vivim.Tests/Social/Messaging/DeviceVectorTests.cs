using Vivim.Devices.Crypto;
using Vivim.Devices.Events;
using Vivim.Mls;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Social.Messaging.Vectors;
using ByteString = Google.Protobuf.ByteString;

namespace Vivim.Tests.Social.Messaging;

/// <summary>The web app runs docs/spec/vectors/messages.json too, so both kinds of device refuse the same.</summary>
public sealed class DeviceVectorTests
{
    private static readonly string Text = File.ReadAllText(Repository.PathOf("docs", "spec", "vectors", "messages.json"));
    private static readonly VectorFile Published = VectorFile.Parse(Text);

    [Fact]
    public void The_file_holds_the_cases_that_the_code_makes()
    {
        var made = VectorFile.Make().ToJson();
        if (made == Text) return;

        var path = Path.Combine(AppContext.BaseDirectory, "messages.json");
        File.WriteAllText(path, made);
        Assert.Fail($"The cases have changed. If you intend that, copy {path} to docs/spec/vectors.");
    }

    [Fact]
    public void Circles_have_their_ids() => Assert.All(
        Published.CircleIds,
        one => Assert.Equal(one.Id, CircleId.Derive(CircleTerms.Parser.ParseFrom(one.Terms), one.Creator)));

    [Fact]
    public void Entries_verify_or_fail_the_check_that_they_are_made_for() => Assert.All(
        Published.Entries, one => Expect(one.Error, () => Assert.Equal(one.Id, $"{Verify(one.Entry).Id}")));

    [Fact]
    public void Histories_lead_to_their_rosters_and_refusals() => Assert.All(Published.Histories, history =>
    {
        var names = Published.Persons.ToDictionary(one => one.Did, one => one.Name);
        Roster? roster = null;
        Assert.All(history.Steps, step =>
        {
            var entry = Verify(step.Entry);
            if (step.Refusal is not null)
            {
                var refusal = Assert.Throws<CallRefusedException>(() => RosterCore.Apply(roster, entry));
                Assert.Equal(step.Refusal, refusal.Reason.Name);
                return;
            }

            roster = RosterCore.Apply(roster, entry);
            var members = roster.Members.Select(one => $"{names[one.Person]}:{one.Role}".ToLowerInvariant());
            Assert.Equal(step.Members, string.Join(' ', members));
            Assert.Equal(step.Banned ?? "", string.Join(' ', roster.Banned.Select(person => names[person])));
            Assert.Equal(step.Hash, roster.Hash.ToByteArray());
        });
    });

    [Fact]
    public void Sealed_boxes_open_only_for_their_recipients_and_entries() => Assert.All(Published.SealedBoxes, one =>
    {
        using var key = new SigningKey(one.Key);
        var opener = new OpeningKey(EdwardsKeys.ToX25519PublicKey(key.PublicKey.Bytes), key.DeriveAgreementKey());
        AssertOpens(one, entry => Boxes.Open(entry, SealedBox.Parser.ParseFrom(one.Box), [opener]));
    });

    [Fact]
    public void Keyed_boxes_open_only_with_their_keys_and_in_their_entries() => Assert.All(
        Published.KeyedBoxes,
        one => AssertOpens(
            one, entry => Boxes.Unlock(entry, KeyedBox.Parser.ParseFrom(one.Box), [ByteString.CopyFrom(one.Key)])));

    [Fact]
    public void Credentials_name_their_persons_and_keys() => Assert.All(Published.Credentials, one =>
    {
        var expected = one.Person is null ? null : new LeafCredential(one.Person, CircleFields.ParseKey(one.Key!, "a key"));
        Assert.Equal(expected, LeafCredential.Verify(one.Identity, one.Installation, Published.ChainId));
    });

    [Fact]
    public void Votes_verify_only_as_they_were_signed() => Assert.All(
        Published.Votes,
        one => Assert.Equal(
            one.IsValid, Polls.Verify(one.Poll, one.Person, PollVote.Parser.ParseFrom(one.Vote), Published.ChainId)));

    [Fact]
    public void Reports_prove_only_what_their_author_has_signed() => Assert.All(Published.Disclosures, one => Assert.Equal(
        one.IsProven ? Cast.Alice.Key.PublicKey : null,
        MessageProof.Verify(ReportedMessage.Parser.ParseFrom(one.Reported), Published.ChainId)));

    [Fact]
    public void Events_pass_or_break_the_rule_that_they_are_made_for() => Assert.All(
        Published.Events,
        one => Expect(one.Error, () => MessageRules.Validate(MessageEvent.Parser.ParseFrom(one.Event), one.IsByAgent)));

    private static CircleEntry Verify(byte[] entry) =>
        CircleEntry.Verify(SignedEntry.Parser.ParseFrom(entry), Published.ChainId);

    private static void Expect(string? error, Action step)
    {
        if (error is null) step();
        else Assert.Contains(error, Assert.Throws<MalformedException>(step).Message, StringComparison.Ordinal);
    }

    private static void AssertOpens(BoxVector vector, Func<EntryBody, byte[]?> open)
    {
        var entry = new EntryBody { Circle = vector.Circle, Sender = vector.Sender };
        if (vector.Error is null) Assert.Equal(vector.Plaintext, open(entry));
        else Assert.True(Record.Exception(() => open(entry)) is MalformedException or MlsException);
    }
}
