using System.Runtime.InteropServices;

namespace Vivim.Protocol.Keys;

/// <summary>
/// Checks keys that people type. The chain's rules accept more, so they must use <see cref="PublicKey.CanVerify"/>.
/// </summary>
public static partial class KeyValidity
{
    /// <summary>
    /// Whether some seed could have this key: it is a canonical point of the curve's prime-order subgroup.
    /// About 15 of 16 mistyped keys are not.
    /// </summary>
    public static bool IsValid(PublicKey key) => IsValidPoint(key.Bytes) == 1;

    // NSec brings libsodium, but does not expose this function.
    [LibraryImport("libsodium", EntryPoint = "crypto_core_ed25519_is_valid_point")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int IsValidPoint(ReadOnlySpan<byte> point);
}
