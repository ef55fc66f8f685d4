using System.Security.Cryptography;
using System.Text;
using Vivim.Client;
using Vivim.Devices.Store;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Devices;

/// <summary>
/// A new account's recovery code, from before its registration until somebody has taken it away. It waits in a file, since
/// a crash must not lose it, and since a program's output often ends in a log.
/// </summary>
/// <param name="folder">That of one key's stores.</param>
internal sealed class UncollectedCode(string folder)
{
    private readonly string path = Path.GetFullPath(Path.Combine(folder, "recovery-code"));

    /// <summary>Returns the rotation key to register. It makes the code, unless an earlier run has done so.</summary>
    public async Task<PublicKey> PrepareAsync(PublicKey signingKey, CancellationToken cancellation)
    {
        StoreFile.CreateFolder(path);
        await using var turn = await StoreFile.LockAsync(path, cancellation);
        if (!File.Exists(path))
        {
            var secret = RandomNumberGenerator.GetBytes(RecoveryCode.SecretSize);
            var made = RecoveryCode.Of(secret, recoveryKey => Person.DidOf(signingKey, recoveryKey));
            DurableFile.Create(
                path, Encoding.ASCII.GetBytes($"{made.ToText()}\n"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        using var key = Read().RotationKey();
        return key.PublicKey;
    }

    /// <summary>Gives a waiting code to the program and erases it, or else warns that it is still there.</summary>
    public async Task HandOverAsync(Did person, AccountOptions options, CancellationToken cancellation)
    {
        if (!File.Exists(path)) return;
        await using var turn = await StoreFile.LockAsync(path, cancellation);
        if (!File.Exists(path)) return;
        if (TryRead(options) is not { } code) return;

        // Another program may have registered the key first. This code then recovers nobody.
        if (code.IsFor(person))
        {
            if (options.OnRecoveryCode is null)
            {
                options.OnWarning($"move {path} away from this machine: only that code can replace a lost or stolen key");
                return;
            }

            await options.OnRecoveryCode(code.ToText());
        }

        File.Delete(path);
    }

    /// <summary>The account's key is fine, so a code that cannot be read must not keep it from opening.</summary>
    private RecoveryCode? TryRead(AccountOptions options)
    {
        try
        {
            return Read();
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            options.OnWarning($"the recovery code cannot be read: {e.Message}");
            return null;
        }
    }

    private RecoveryCode Read()
    {
        try
        {
            return RecoveryCode.Parse(RegularFile.ReadSecret(path));
        }
        catch (FormatException e)
        {
            throw new InvalidDataException($"{path} is damaged, so move it away: {e.Message}", e);
        }
    }
}
