using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf.Reflection;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Staking;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Tests.Ledger.Golden;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

/// <summary>
/// Pins the released rules-versions. A node that changed them would fork from the released nodes of its chain.
/// If a test here fails, move the change to a new version. Do not change what the test expects.
/// </summary>
public sealed class ReleasedRulesTests
{
    private const string Version1Actions =
        "Follow Unfollow RegisterIdentity ProposeValidatorChange ApproveValidatorChange ActivateRules";

    private const string Version2Actions =
        $"{Version1Actions} PaidRegistration Invite KeyOperation AddDevice RemoveDevice SetEndpoints Post "
        + "EditPost DeletePost React Unreact ChangeFriendship SetProfile Anchor Label Unlabel Report Appeal";

    private const string Version3Actions =
        $"{Version2Actions} ApproveAllocation Transfer AppointVoter SubmitProposal VoteOnProposal "
        + "ExecuteProposal SignalUpgrade RegisterCandidate SetCommission Delegate Undelegate Withdraw Unjail "
        + "ClaimDomain AttestDomains LinkKey UnlinkKey";

    /// <summary>Fields of version 5 in released messages. A released node cannot decode them, so its rules must refuse them.</summary>
    private static readonly string[] LaterFields =
        ["vivim.v1.TransactionBody.expiry_slot", "vivim.v1.DeviceEntry.end_ms", "vivim.v1.EditPost.mentions"];

    [Fact]
    public void Version_1_is_as_released() => Assert.Equal(
        [
            $"Actions = {Version1Actions}",
            "LastReceiptCode = 10",
            $"MaxSetsByAuthorities = {int.MaxValue}",
            "MaxValidatorSets = 64",
            "Version = 1",
        ],
        DescribeRules(1));

    [Fact]
    public void Version_2_is_as_released() => Assert.Equal(
        [
            $"Actions = {Version2Actions}",
            "HasEventDetails = True",
            "HasRegistrationPrice = True",
            "LastReceiptCode = 31",
            "MaxSetsByAuthorities = 512",
            "MaxValidatorSets = 1536",
            "PursuesFormerValidators = True",
            "Version = 2",
        ],
        DescribeRules(2));

    [Fact]
    public void Version_3_is_as_released() => Assert.Equal(
        [
            $"Actions = {Version3Actions}",
            "AllowsTokens = True",
            "HasEventDetails = True",
            "HasLongReactions = True",
            "HasRegistrationPrice = True",
            "LastReceiptCode = 66",
            "MaxSetsByAuthorities = 512",
            "MaxValidatorSets = 1536",
            "PursuesFormerValidators = True",
            "Version = 3",
        ],
        DescribeRules(3));

    [Fact]
    public void Version_4_is_as_released() => Assert.Equal(
        [
            $"Actions = {Version3Actions} LimitReplies HideReply UnhideReply DeleteAccount",
            "AllowsTokens = True",
            "BondsShareOfSupply = True",
            "CapsAbsentKeys = True",
            "HasEventDetails = True",
            "HasLongReactions = True",
            "HasRegistrationPrice = True",
            "HasReplyLimits = True",
            "HasWorkerSettings = True",
            "LastReceiptCode = 72",
            "MaxSetsByAuthorities = 512",
            "MaxValidatorSets = 1536",
            "PursuesFormerValidators = True",
            "Version = 4",
        ],
        DescribeRules(4));

    /// <summary>A released node refuses a block that proposes another parameter, or a value beyond its bounds.</summary>
    [Fact]
    public void The_parameters_of_version_3_keep_their_bounds()
    {
        var bounds = ParameterRegistry.All.Select(
            one => $"{one.Name} {one.GetMin(new GovernanceParameters())} {one.Max} {one.IsFixed} {one.IsOfGovernance}");

        Assert.Equal("a6973bef83e4cef11c8af0ed30d56cf7", Hash(bounds));
    }

    /// <summary>These limits are too large for a golden chain to reach.</summary>
    [Theory]
    [InlineData(typeof(AttestDomainsAction), "MaxCount", 32)]
    [InlineData(typeof(Enactment), "MaxEpochsAhead", 1_000)]
    [InlineData(typeof(Escrow), "MaxCount", 64)]
    [InlineData(typeof(GovernanceAction), "MaxRecipients", 48)]
    [InlineData(typeof(Holdings), "MaxClaims", 64)]
    [InlineData(typeof(OperatorOrders), "MaxCount", 32)]
    [InlineData(typeof(ParameterSchedule), "MaxChanges", 64)]
    [InlineData(typeof(ProposalIndex), "MaxOpen", 64)]
    [InlineData(typeof(Seizure), "MaxEpochs", 2_048)]
    [InlineData(typeof(SubmitProposalAction), "MaxDescriptionBytes", 2_000)]
    [InlineData(typeof(SubmitProposalAction), "MaxTitleBytes", 200)]
    [InlineData(typeof(SystemState), "MaxEvidenceEpochs", 256)]
    [InlineData(typeof(TokenAllocation), "MaxAccounts", 100)]
    [InlineData(typeof(ValidatorSet), "MaxValidators", 1_024)]
    public void A_limit_of_version_3_is_as_released(Type type, string name, int released)
    {
        var limit = type.GetField(name, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic);

        Assert.Equal(released, Convert.ToInt32(limit?.GetValue(null)));
    }

    /// <summary>A new field is compatible for protobuf, but a released node would not execute it.</summary>
    [Fact]
    public void A_released_action_gains_no_field_and_no_enum_value()
    {
        var released = V1.TransactionBody.Descriptor.Fields.InFieldNumberOrder()
            .Where(field => field.ContainingOneof is null || field.FieldNumber <= V1.TransactionBody.DeleteAccountFieldNumber);

        Assert.Equal("b7c911bf25a4c2e969d490103f4b8c78", Hash(released.SelectMany(DescribeField)));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_released_version_refuses_each_later_field(uint version)
    {
        var ann = new Identity(new TestChain(rulesVersion: version), "ann", "ann");
        var edit = new V1.EditPost { Post = ThreadStory.Publish(ann, "ann", new()), Files = ThreadStory.Files, Mentions = new() };
        V1.TransactionBody[] bodies = [ann.Adding("phone"), ann.Adding("phone"), new() { EditPost = edit }];
        bodies[0].ExpirySlot = 1;
        bodies[1].AddDevice.Device.EndMs = 1;

        Assert.Equal(LaterFields.Length, bodies.Length);
        Assert.All(bodies, body => Assert.Equal("MALFORMED", ann.Send("ann", body)));
        Assert.Equal("OK", ann.Send("ann", ann.Adding("phone")));
    }

    /// <summary><see cref="GoldenChainTests"/> replays these files, so they pin what the actions do.</summary>
    [Theory]
    [InlineData("golden-chain", "b4d7669bc5c672584019266b41af7b28")]
    [InlineData("golden-chain-2", "ae57ba2c13090ce32cf35c0c1915827c")]
    [InlineData("golden-chain-3", "ca58870f6e8399f362c5dbb558166e84")]
    [InlineData("golden-chain-4", "46ccb0674c0a1f9db611c44eacc4f6e4")]
    public void A_released_golden_chain_is_not_rewritten(string folder, string hash)
    {
        var files = Directory.GetFiles(Repository.PathOfFixture(folder), "roots.json", SearchOption.AllDirectories);

        Assert.Equal(hash, Hash(files.Order(StringComparer.Ordinal).SelectMany(File.ReadLines)));
    }

    /// <summary>Leaves out what is off, so that a later version can add a switch.</summary>
    private static IEnumerable<string> DescribeRules(uint version) =>
        from property in typeof(ExecutionRules).GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        where property.CanWrite
        let value = Format(property.GetValue(ExecutionRules.For(version, height: 1)))
        where value is not ("" or "0" or "False")
        orderby property.Name
        select $"{property.Name} = {value}";

    private static string Format(object? value) => value switch
    {
        object[] rules => string.Join(' ', rules.Select(rule => rule.GetType().Name[..^"Rule".Length])),
        Enum code => code.ToString("D"),
        _ => $"{value}",
    };

    private static IEnumerable<string> DescribeField(FieldDescriptor field)
    {
        if (LaterFields.Contains(field.FullName)) return [];
        var members = field.FieldType switch
        {
            FieldType.Message => field.MessageType.Fields.InFieldNumberOrder().SelectMany(DescribeField),
            FieldType.Enum => field.EnumType.Values.Select(value => $"{value.FullName} {value.Number}"),
            _ => [],
        };
        return members.Prepend($"{field.FullName} {field.FieldNumber} {field.FieldType} {field.IsRepeated}");
    }

    private static string Hash(IEnumerable<string> lines) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))))[..32];
}
