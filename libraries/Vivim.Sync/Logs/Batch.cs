using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Sync.Logs;

/// <summary>The limits and checks of operations that travel together.</summary>
public static class Batch
{
    /// <summary>The most operations in a batch.</summary>
    public const int MaxCount = 500;

    /// <summary>The size of a page, in bytes.</summary>
    public const int MaxBytes = 512 << 10;

    /// <summary>A later clock would win every conflict until then.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(5);

    /// <summary>Checks all of a batch, before any of it is stored.</summary>
    /// <param name="person">The did:vivim whose operations they must be.</param>
    /// <exception cref="CallRefusedException">OPERATION_INVALID or OPERATION_IN_FUTURE. It names the operation.</exception>
    public static List<Operation> Verify(
        IReadOnlyList<SignedOperation> batch, string person, string chainId, DateTimeOffset now)
    {
        if (batch.Count > MaxCount)
        {
            throw ErrorReason.OperationInvalid.Because($"a batch has at most {MaxCount} operations, not {batch.Count}");
        }

        List<Operation> verified = [];
        foreach (var signed in batch)
        {
            var place = $"operation {verified.Count + 1} of {batch.Count}";
            try
            {
                var operation = Operation.Verify(signed, chainId);
                if (operation.Body.Person != person) throw new MalformedException($"it is not of {person}");
                if (operation.Body.Clock > Operation.ToClock(now + MaxClockSkew))
                {
                    var ahead = (operation.Body.Clock - Operation.ToClock(now)) / 1_000_000;
                    throw ErrorReason.OperationInFuture.Because(
                        $"{place}, by {operation.Body.Key}, is {ahead} s ahead of this replica: correct the wrong clock");
                }

                verified.Add(operation);
            }
            catch (MalformedException e)
            {
                throw ErrorReason.OperationInvalid.Because($"{place} is refused, and its batch too: {e.Message}");
            }
        }

        return verified;
    }
}
