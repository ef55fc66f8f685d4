using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf.Reflection;
using Vivim.Ledger.Execution;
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
            $"Actions = {Version1Actions} PaidRegistration Invite KeyOperation AddDevice RemoveDevice SetEndpoints Post "
                + "EditPost DeletePost React Unreact ChangeFriendship SetProfile Anchor Label Unlabel Report Appeal",
            "HasEventDetails = True",
            "HasRegistrationPrice = True",
            "LastReceiptCode = 31",
            "MaxSetsByAuthorities = 512",
            "MaxValidatorSets = 1536",
            "PursuesFormerValidators = True",
            "Version = 2",
        ],
        DescribeRules(2));

    /// <summary>A new field is compatible for protobuf, but a released node would not execute it.</summary>
    [Fact]
    public void A_released_action_gains_no_field_and_no_enum_value()
    {
        var released = V1.TransactionBody.Descriptor.Fields.InFieldNumberOrder()
            .Where(field => field.ContainingOneof is null || field.FieldNumber <= V1.TransactionBody.AppealFieldNumber);

        Assert.Equal("9ed602802b47f014c04193c26e4e51ce", Hash(released.SelectMany(DescribeField)));
    }

    /// <summary><see cref="GoldenChainTests"/> replays these files, so they pin what the actions do.</summary>
    [Theory]
    [InlineData("golden-chain", "b4d7669bc5c672584019266b41af7b28")]
    [InlineData("golden-chain-2", "ae57ba2c13090ce32cf35c0c1915827c")]
    public void A_released_golden_chain_is_not_rewritten(string folder, string hash) =>
        Assert.Equal(hash, Hash(File.ReadLines(Repository.PathOf("tests", folder, "roots.json"))));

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
