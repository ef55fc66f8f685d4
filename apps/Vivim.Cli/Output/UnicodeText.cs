using System.Text;
using ICU4N.Text;

namespace Vivim.Cli.Output;

/// <summary>Gives equal names one spelling. The runtime cannot, since the program runs without the system's ICU.</summary>
internal static class UnicodeText
{
    /// <summary>Applies NFC. Programs differ in whether they write an accent as part of its letter.</summary>
    public static string Compose(string text) => Ascii.IsValid(text) ? text : Normalizer2.NFCInstance.Normalize(text);

    /// <summary>Applies NFKC with case folding.</summary>
    public static string FoldCase(string text) =>
        Ascii.IsValid(text) ? text.ToLowerInvariant() : Normalizer2.NFKCCaseFoldInstance.Normalize(text);
}
