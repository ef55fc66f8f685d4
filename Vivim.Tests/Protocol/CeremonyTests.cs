using System.Text;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Protocol;

public sealed class CeremonyTests
{
    private static readonly GenesisDraft Draft = new() { ChainId = "founded", Time = 1_700_000_000_000, RulesVersion = 2 };
    private static readonly GenesisEntry Ann = Entry("ann"), Bob = Entry("bob", validators: 2), Cat = Entry("cat");
    private static readonly GenesisFile Genesis = Of(Ann, Bob, Cat).Build().Genesis;

    [SeededProperty(cases: 50)]
    public void The_same_entries_in_any_order_and_under_any_file_names_give_the_same_bytes(int seed)
    {
        var random = new Random(seed);
        var entries = Enumerable.Range(0, random.Next(1, 8))
            .Select(i => Entry($"operator-{i}", random.Next(1, 4), (ulong)random.Next(1, 100))).ToArray();
        var (genesis, peers) = Of(entries).Build();
        random.Shuffle(entries);
        var again = new Ceremony(Draft, entries.Select(entry => ($"{random.Next()}", GenesisEntry.FromJson(entry.ToJson())))).Build();

        Assert.Equal(genesis.ToJson(), again.Genesis.ToJson());
        Assert.Equal(peers, again.Peers);
        Assert.Equal(genesis.Hash, GenesisFile.FromJson(again.Genesis.ToJson()).Hash);
        Assert.Equal(entries.Length, PeerFile.Parse(Encoding.UTF8.GetString(peers)).Count);
    }

    [Fact]
    public void A_complete_ceremony_has_no_problem()
    {
        var ceremony = Of(Ann, Bob, Cat);
        Assert.Empty(ceremony.CheckGenesis(Genesis));
        Assert.Empty(ceremony.CheckOwnEntry(Bob));
        Assert.Empty(ceremony.CheckSignatures(Genesis, [Signed("ann"), Signed("bob", 2), Signed("cat")]));
    }

    [Fact]
    public void An_entry_with_any_field_edited_is_named()
    {
        GenesisEntry[] edits =
        [
            Bob with { ChainId = "other" }, Bob with { DraftHash = $"{(Draft with { Time = 1 }).Hash}" }, Bob with { Operator = "eve" },
            Bob with { Validators = [Bob.Validators[0], Bob.Validators[1] with { Power = 9 }] }, Bob with { Addresses = Cat.Addresses },
            Bob with { Validators = [Bob.Validators[0]], Signatures = [Bob.Signatures[0]] }, Bob with { Signatures = [Bob.Signatures[0]] },
            Bob with { Signatures = [Bob.Signatures[0], Bob.Signatures[0]] }, Bob with { Signatures = Cat.Signatures },
        ];
        Assert.All(edits, edited => Names(new Ceremony(Draft, [("a", Ann), ("b", edited)]).Problems, CeremonyFault.EntryEdited, "b"));
    }

    [Fact]
    public void A_doubled_entry_name_validator_or_peer_is_named()
    {
        GenesisEntry[] doubles =
        [
            Ann, GenesisEntry.Sign(Draft, "ANN", Keys("eve", 1), 1, [Address("eve")]),
            GenesisEntry.Sign(Draft, "eve", Keys("ann", 1), 1, [Address("eve")]),
            GenesisEntry.Sign(Draft, "eve", Keys("eve", 1), 1, [Address("ann")]),
        ];
        Assert.All(doubles, twin =>
        {
            var ceremony = new Ceremony(Draft, [("first", Ann), ("second", twin)]);
            Assert.Equal(CeremonyFault.EntryDoubled, Assert.Single(ceremony.Problems).Fault);
            Assert.Matches("first and second|second and first", ceremony.Problems[0].Message);
            Assert.Throws<InvalidOperationException>(() => ceremony.Build());
        });
    }

    [Fact]
    public void An_entry_for_another_chain_or_draft_is_named()
    {
        Names(Of(Ann, Entry("bob", draft: Draft with { ChainId = "other" })).Problems, CeremonyFault.EntryForAnotherChain, "bob.json");
        var faster = Draft with { Parameters = new ChainParameters { BlockIntervalMs = 500 } };
        Names(Of(Ann, Entry("bob", draft: faster)).Problems, CeremonyFault.EntryForAnotherDraft, "bob.json");
    }

    [Fact]
    public void A_missing_entry_is_named()
    {
        Names(Of(Ann, Bob).CheckGenesis(Genesis), CeremonyFault.EntryMissing, Cat.Validators[0].Key);
        Names(Of(Ann, Bob).CheckOwnEntry(Cat), CeremonyFault.EntryMissing, "cat");
        Names(Of().Problems, CeremonyFault.EntryMissing, "entries");
    }

    [Fact]
    public void An_operator_notices_an_older_entry_of_its_own() =>
        Names(Of(Ann, Bob).CheckOwnEntry(Entry("ann", power: 5)), CeremonyFault.EntryEdited, "ann.json");

    [Fact]
    public void A_genesis_that_the_entries_do_not_give_is_named()
    {
        var ceremony = Of(Ann, Bob, Cat);
        Names(ceremony.CheckGenesis(Of(Ann, Bob).Build().Genesis), CeremonyFault.GenesisDiffers, "cat.json");
        Names(ceremony.CheckGenesis(Of(Entry("ann", power: 9), Bob, Cat).Build().Genesis), CeremonyFault.GenesisDiffers, "ann.json");
        Names(ceremony.CheckGenesis(Genesis with { Parameters = new() { QuotaActions = 1 } }), CeremonyFault.GenesisDiffers, "genesis");
    }

    [Fact]
    public void Powers_that_overflow_together_are_refused() =>
        Names(Of(Entry("ann", power: ValidatorSet.MaxTotalPower), Cat).Problems, CeremonyFault.EntriesTooLarge, "entries");

    [Fact]
    public void A_missing_signature_is_named_also_if_only_one_of_an_operators_validators_lacks_it()
    {
        var ceremony = Of(Ann, Bob, Cat);
        Names(ceremony.CheckSignatures(Genesis, [Signed("ann"), Signed("ann"), Signed("bob", 2)]), CeremonyFault.SignatureMissing, "cat");
        Names(ceremony.CheckSignatures(Genesis, [Signed("ann"), Signed("bob"), Signed("cat")]), CeremonyFault.SignatureMissing, "bob");
    }

    [Fact]
    public void A_wrong_signature_is_named_and_does_not_count()
    {
        var stale = GenesisSignature.Sign(Genesis with { Time = 1 }, Keys("cat", 1));
        GenesisSignature[] wrongs =
        [
            stale, stale with { GenesisHash = $"{Genesis.Hash}" }, Signed("eve").Signature,
            Signed("cat").Signature with { Signatures = Cat.Signatures },
        ];
        Assert.All(wrongs, wrong => Assert.Equal(
            [(CeremonyFault.SignatureWrong, "file"), (CeremonyFault.SignatureMissing, "cat")],
            Of(Ann, Bob, Cat).CheckSignatures(Genesis, [Signed("ann"), Signed("bob", 2), ("file", wrong)])
                .Select(p => (p.Fault, p.Subject))));
    }

    [Theory]
    [InlineData("\"addresses\": [", "\"addresses\": [null,")]
    [InlineData("\"validators\": [", "\"validators\": [null,")]
    [InlineData("\"signatures\": [", "\"signatures\": [null,")]
    [InlineData("\"signature\": \"", "\"signature\": \"0")]
    [InlineData("\"operator\": \"", "\"operator\": \"../")]
    [InlineData("\"power\": 1", "\"power\": 0")]
    [InlineData("/tcp/4001", "/tcp/04001")]
    [InlineData("/tcp/4001", "/tcp/4001\\n# eve\\n")]
    public void A_malformed_entry_is_refused(string text, string replacement) => Assert.Throws<InvalidDataException>(() =>
        GenesisEntry.FromJson(Encoding.UTF8.GetBytes(
            Encoding.UTF8.GetString(Ann.ToJson()).Replace(text, replacement, StringComparison.Ordinal))));

    [SeededProperty(cases: 1_000)]
    public void An_entry_with_a_changed_byte_is_refused_or_says_the_same(int seed)
    {
        var (random, bytes) = (new Random(seed), Bob.ToJson());
        bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        GenesisEntry? entry = null;
        if (Record.Exception(() => entry = GenesisEntry.FromJson(bytes)) is { } refusal) Assert.IsType<InvalidDataException>(refusal);
        else Assert.True(Of(entry!).Problems.Count > 0 || entry!.Hash == Bob.Hash);
    }

    private static void Names(IEnumerable<CeremonyProblem> problems, CeremonyFault fault, string subject) =>
        Assert.Equal((fault, subject), Assert.Single(problems.Select(problem => (problem.Fault, problem.Subject))));

    private static Ceremony Of(params GenesisEntry[] entries) => new(Draft, entries.Select(entry => ($"{entry.Operator}.json", entry)));

    private static SigningKey[] Keys(string name, int count) => [.. Enumerable.Range(0, count).Select(i => Person.KeyOf($"{name} {i}"))];

    private static Multiaddr Address(string name) =>
        Multiaddr.Parse($"/dns4/{name}.example/tcp/4001").WithPeer(PeerId.Of(Person.KeyOf($"{name} peer").PublicKey));

    private static GenesisEntry Entry(string name, int validators = 1, ulong power = 1, GenesisDraft? draft = null) =>
        GenesisEntry.Sign(draft ?? Draft, name, Keys(name, validators), power, [Address(name)]);

    private static (string File, GenesisSignature Signature) Signed(string name, int validators = 1) =>
        (name, GenesisSignature.FromJson(GenesisSignature.Sign(Genesis, Keys(name, validators)).ToJson()));
}
