using Vivim.Protocol.Identities;

namespace Vivim.Tests.Protocol;

/// <summary>The example is that of docs/spec/recovery.md. Python's hashlib, hmac and cryptography computed it.</summary>
public sealed class RecoveryCodeTests
{
    private const string Text = "000G-40R4-0M30-E209-185G-R38E-1XXZ-TAK5-PY2D-4ZEF-MJWX-2N0P";
    private const string Seed = "cb745adf2f53a577fa743610348c519d932bc43248d12e44ed2eae14703cc2ec";
    private const string Key = "2f534a231bf6440578623c1aba6c4691c3e3044078d2bafafb9a727a5cedf485";

    [Fact]
    public void The_example_of_the_specification_holds()
    {
        var code = RecoveryCode.Of([.. Enumerable.Range(0, 16).Select(i => (byte)i)], _ => Examples.Alice.Did);
        using var key = RecoveryCode.Parse(Text).RotationKey();

        Assert.Equal((Text, Seed, Key), (code.ToText(), Convert.ToHexStringLower(code.Derive("rotation")), $"{key.PublicKey}"));
        Assert.Equal((true, false), (code.IsFor(Examples.Alice.Did), code.IsFor(Examples.Bob.Did)));
        var specification = File.ReadAllText(Repository.PathOf("docs", "spec", "recovery.md"));
        Assert.All((string[])[Text, Seed, Key], value => Assert.Contains(value, specification, StringComparison.Ordinal));
    }

    [Fact]
    public void Case_spaces_and_lookalikes_do_not_matter() =>
        Assert.Equal(Text, RecoveryCode.Parse(Text.ToLowerInvariant().Replace('-', ' ').Replace('0', 'o').Replace('1', 'l')).ToText());

    [Fact]
    public void Every_wrong_or_missing_character_is_noticed()
    {
        var letters = Text.Replace("-", "", StringComparison.Ordinal);
        var wrong = Enumerable.Range(0, letters.Length).SelectMany(at => "0123456789ABCDEFGHJKMNPQRSTUVWXYZ é"
            .Where(c => c != letters[at]).Select(c => $"{letters[..at]}{c}{letters[(at + 1)..]}"));

        Assert.All(wrong, text => Assert.Throws<FormatException>(() => RecoveryCode.Parse(text)));
    }
}
