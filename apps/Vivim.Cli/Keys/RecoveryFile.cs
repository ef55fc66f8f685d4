using System.Security.Cryptography;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Keys;

/// <summary>A file that holds a recovery code. No command takes a code as an argument, because other users can see arguments.</summary>
internal static class RecoveryFile
{
    /// <summary>Makes a code from the operating system's random source, and writes it to a new file.</summary>
    /// <param name="identityOf">See <see cref="RecoveryCode.Of"/>.</param>
    /// <exception cref="CommandFailedException">FILE_EXISTS.</exception>
    public static RecoveryCode Create(FileInfo file, Func<PublicKey, Did> identityOf)
    {
        var code = RecoveryCode.Of(RandomNumberGenerator.GetBytes(RecoveryCode.SecretSize), identityOf);
        Write(file, code);
        return code;
    }

    /// <summary>Writes a new file that only its owner can read.</summary>
    /// <exception cref="CommandFailedException">FILE_EXISTS.</exception>
    public static void Write(FileInfo file, RecoveryCode code)
    {
        OutputFile.RequireNew(file);
        DurableFile.Create(file.ToString(), System.Text.Encoding.ASCII.GetBytes($"{code.ToText()}\n"), KeyStore.OwnerOnly);
    }

    /// <exception cref="CommandFailedException">BAD_RECOVERY_CODE: the file is missing, open to others, or holds no code.</exception>
    public static RecoveryCode Read(FileInfo file)
    {
        try
        {
            return RecoveryCode.Parse(RegularFile.ReadSecret(file.FullName));
        }
        catch (Exception e) when (e is IOException or InvalidDataException or FormatException or UnauthorizedAccessException)
        {
            throw new CommandFailedException("BAD_RECOVERY_CODE", $"{file} cannot be used: {e.Message}", e);
        }
    }
}
