using System.Security.Cryptography;
using AkkaKv.Cluster.Machines;
using AkkaKv.Node.Rotation;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Rotation;

/// <summary>The two steps of <c>akkakv rotate password</c>. Repeating a step changes nothing further, so that is also how a crashed one is completed.</summary>
internal sealed class PasswordRotation(MemberAccess access, TextWriter output) : IDisposable
{
    private const int PasswordDigits = 32;

    private readonly RosterSurvey _survey = new(access, MemberIdentity.Of(access));

    private string FinishCommand => $"akkakv rotate password --data-dir {access.Directory.FullPath} --finish";

    /// <summary>Makes all machines accept a new password beside the present one.</summary>
    /// <param name="chosen">The new password; null to generate one.</param>
    /// <param name="cancel">Ends the waiting.</param>
    public async Task BeginAsync(string? chosen, CancellationToken cancel)
    {
        SharedSecret password = await ReadAsync(cancel).ConfigureAwait(false);
        bool isOpen = password.Previous.Length > 0;
        if (isOpen && chosen is not null && chosen != password.Value)
        {
            throw new AdminException($"The last rotation is not finished, so clients may still use the password before it. First run: {FinishCommand}");
        }

        if (!isOpen)
        {
            await CheckNoFormerTokenAsync(cancel).ConfigureAwait(false);
            (password.Previous, password.Value) = (password.Value, chosen ?? RandomNumberGenerator.GetHexString(PasswordDigits, lowercase: true));
            if (password.Value == password.Previous)
            {
                throw new AdminException("--password-file: that is the cluster's password already.");
            }
        }

        await SecretRollout.SetAsync(_survey, password, cancel).ConfigureAwait(false);
        Report(isOpen ? "An earlier command has begun this rotation. Both passwords work on" : "The old and the new password work on");
        output.WriteLine($"The new one is in {access.Directory.Password}. Give it to all clients, and then run:\n  {FinishCommand}");
        output.WriteLine("The join token can read every password. If a removed machine still has it, rotate the token, and then the password again.");
    }

    /// <summary>Makes all machines refuse the previous password.</summary>
    public async Task FinishAsync(CancellationToken cancel)
    {
        SharedSecret password = await ReadAsync(cancel).ConfigureAwait(false);
        if (password.Previous.Length == 0)
        {
            await SecretRollout.AwaitSpreadAsync(_survey, password.Name, cancel).ConfigureAwait(false);
            output.WriteLine("No rotation of the password is open.");
            return;
        }

        password.Previous = "";
        await SecretRollout.SetAsync(_survey, password, cancel).ConfigureAwait(false);
        Report("The old password is refused on");
        output.WriteLine("Clients that are logged in stay so. After a leak, end their connections with CLIENT KILL USER default.");
    }

    /// <inheritdoc/>
    public void Dispose() => _survey.Dispose();

    private async Task<SharedSecret> ReadAsync(CancellationToken cancel)
    {
        await _survey.RefreshAsync(cancel).ConfigureAwait(false);
        if (_survey.Running.Where(contact => !contact.Report.UsesPasswordFile).ToArray() is [_, ..] others)
        {
            throw new AdminException(
                $"On {RosterSurvey.NamesOf(others)}, akkakv.gateway.password-file is not the file password of the directory. Rotate that password by hand.");
        }

        return await SecretRollout.ReadNewestAsync(_survey, SharedSecrets.Password, cancel).ConfigureAwait(false);
    }

    private async Task CheckNoFormerTokenAsync(CancellationToken cancel)
    {
        while (_survey.Running.Where(contact => contact.Report.Summary.AdmitsFormerToken).ToArray() is [_, ..] open)
        {
            // Once one machine has finished, the others follow by themselves.
            if (!_survey.Running.Any(contact => contact.Report.Summary.Phase == TokenPhase.Finished))
            {
                throw new AdminException("The token's rotation is not finished, so the old token could read a new password. "
                    + $"First run: akkakv rotate token --data-dir {access.Directory.FullPath} --finish");
            }

            await _survey.AwaitAsync(open, cancel).ConfigureAwait(false);
        }
    }

    private void Report(string result)
    {
        output.WriteLine($"{result} {RosterSurvey.NamesOf(_survey.Running)}.");
        foreach (MachineContact contact in _survey.Down)
        {
            output.WriteLine(contact.HasOtherToken
                ? $"{contact.Host} has an old join token. {TokenCatchUp.Advice} It then fetches the password."
                : $"{contact.Host} is down. It fetches the change by itself when it is back."
                    + (_survey.Own.Report.HasHashSeed ? $" If it has missed a rotation of the token too: {TokenCatchUp.Advice}" : ""));
        }
    }
}
